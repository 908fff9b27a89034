package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.Head;
import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.engine.EngineObserver;
import io.flomd.table.CommandCodec;
import io.flomd.table.LockTable;
import io.flomd.table.Segment;
import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;
import io.flomd.table.TableRules;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state: the lock table, and a record of each node whose clients use it. It is deterministic, so nodes
 * that apply the same entries have the same state. Not thread-safe.
 *
 * <p>Each entry carries two times from the leader. The lock table uses the wall clock time. Membership leases use a
 * monotonic time that advances only while there is a leader, so setting a clock cannot expire a lease.
 *
 * <p>A node numbers its commands consecutively within an <i>epoch</i>, which is a period in which it keeps its
 * sessions. Only the command with the next number is applied, so nodes can safely resend commands. Starting a new epoch
 * ends the previous one.
 *
 * <p>The clients of a lost epoch may not know yet that their node is gone. From table level 5 on, their waiting
 * requests are withdrawn at once, but their locks are kept for a grace period (see {@link PendingReleases}).
 *
 * <p>Tables of level 1 come from releases before 0.3 and may differ between nodes. Such a table is frozen until the
 * first upgraded leader has <i>shared</i> its own table, that is, sent it to all nodes through the log.
 */
final class ClusterState {
    private static final String TITLE = "flomd cluster";
    private static final int VERSION = 2;
    /**
     * The previous version of the snapshot format, which this release reads but never writes. It does not contain
     * {@link #levelRelease} or the record of which nodes were removed.
     */
    private static final int VERSION_1 = 1;
    /**
     * The table level after the first entry of a log, which is part of the log's format. The leader raises it before
     * any client is served (see {@link LevelPolicy}).
     */
    private static final int BOOTSTRAP_LEVEL = 2;

    /** A smaller difference between the two clocks is ordinary drift. */
    private static final long MIN_OUTAGE_MICROS = 1_000_000;

    private final Listener listener;
    /** The known nodes, ordered by their numbers, which start at 1. */
    private final List<KnownNode> nodes = new ArrayList<>();

    private final PendingReleases releases = new PendingReleases();

    private LockTable locks = new LockTable(BOOTSTRAP_LEVEL, LockLimits.INITIAL, TableZone.UTC, 1);
    /** The release of the leader that last raised the table level, or an empty string if it was never raised. */
    private String levelRelease = "";
    /**
     * The settings to apply after the leader has sent its copy of the lock table to all nodes. Null if the nodes are
     * not waiting for such a copy.
     */
    private LockCommand.@Nullable Configure settingsWhenShared;

    private final List<byte[]> shared = new ArrayList<>();

    private long term;
    private long monotonicMicros;
    /** Value of {@link #monotonicMicros} at which the leader's term began. */
    private long termZeroMicros;

    /** The monotonic time at which the term last changed, or -1. It affects no command, so snapshots omit it. */
    private long termChangeMicros = -1;

    private long leaseMicros;
    private int originNode;

    /** Receives every command with its effects, in order, and the events of consistency checks. */
    @FunctionalInterface
    interface Listener extends EngineObserver {
        /** Called when the current entry starts a consistency check. */
        default void onCheck(long number) {}

        /** Called when the lease of the node with this member id has expired. */
        default void onExpired(String node) {}

        default void onDigest(String node, long check, long digest) {}
    }

    ClusterState(Listener listener) {
        this.listener = listener;
    }

    /**
     * Restores the state from {@link #segments()}.
     *
     * @throws IllegalArgumentException if the segments are not a complete snapshot
     */
    static ClusterState restore(Iterator<byte[]> segments, Listener listener) {
        if (!segments.hasNext()) {
            throw new IllegalArgumentException("the snapshot is empty");
        }
        SnapshotReader in = Segment.body(segments.next(), 0, VERSION);
        String title = in.readText();
        int version = in.readInt();
        if (!title.equals(TITLE) || (version != VERSION && version != VERSION_1)) {
            throw in.damaged("the cluster snapshot has version " + version + ", but this release supports versions up"
                    + " to " + VERSION);
        }
        ClusterState table = new ClusterState(listener);
        int level = LockTable.FIRST_LEVEL;
        if (version == VERSION) {
            level = in.readInt();
            table.levelRelease = in.readText();
            if (level > LockTable.NEWEST_LEVEL) {
                throw new LaterReleaseException(level, table.levelRelease);
            }
        }
        table.term = in.readLong();
        table.monotonicMicros = in.readLong();
        table.termZeroMicros = in.readLong();
        table.leaseMicros = in.readLong();
        int count = in.readCount();
        for (int number = 1; number <= count; number++) {
            table.nodes.add(KnownNode.read(in, number, version == VERSION));
        }
        TableRules rules = new TableRules(level);
        if (rules.hasLossGrace()) {
            table.releases.read(in);
        }
        if (rules.hasPromises()) {
            for (KnownNode node : table.nodes) {
                node.isStopping = in.readBoolean();
                node.hasPromised = in.readBoolean();
            }
        }
        in.expectEnd();
        table.locks = LockTable.restore(segments);
        return table;
    }

    /**
     * Returns a snapshot of the whole state, in the format of {@link LockTable#segments()}.
     *
     * @throws IllegalStateException if the leader has not finished sharing its table
     */
    Iterator<byte[]> segments() {
        if (isUnshared()) {
            throw new IllegalStateException("the nodes do not have the same table yet");
        }
        SnapshotWriter out = new SnapshotWriter();
        out.writeLong(0);
        out.writeText(TITLE);
        out.writeInt(VERSION);
        // Every snapshot version must store the table level and the release at this position. An older release that
        // cannot read the rest of the snapshot uses these two fields in its error message.
        out.writeInt(locks.level());
        out.writeText(levelRelease);
        out.writeLong(term);
        out.writeLong(monotonicMicros);
        out.writeLong(termZeroMicros);
        out.writeLong(leaseMicros);
        out.writeInt(nodes.size());
        nodes.forEach(node -> node.write(out));
        if (locks.rules().hasLossGrace()) {
            releases.write(out);
        }
        if (locks.rules().hasPromises()) {
            for (KnownNode node : nodes) {
                out.writeBoolean(node.isStopping);
                out.writeBoolean(node.hasPromised);
            }
        }
        Stream<byte[]> ofLocks = StreamSupport.stream(Spliterators.spliteratorUnknownSize(locks.segments(), 0), false);
        return Stream.concat(Stream.of(Segment.of(out)), ofLocks).iterator();
    }

    /**
     * Applies the next entry. If the entry was created in an earlier term than the one in which the log accepted it, it
     * is ignored, because its times do not come from the current leader's clocks.
     *
     * @param logTerm the term in which the log accepted the entry
     * @return whether the entry contained any operation other than client commands
     * @throws IllegalArgumentException if the entry is damaged or comes from a later release
     */
    boolean apply(long logTerm, byte[] entry) {
        SnapshotReader in = new SnapshotReader(entry, EntryCodec.VERSION);
        Head head = EntryCodec.readHead(in);
        TermStart start = head.start();
        if (head.term() != logTerm || (start == null && logTerm != term)) {
            return false;
        }
        long previousTerm = term;
        long previousOffsetMicros = locks.nowMicros() - monotonicMicros;
        if (start != null && logTerm != term) {
            begin(head, start);
        }
        monotonicMicros = Math.max(monotonicMicros, termZeroMicros + head.elapsedMicros());
        if (!isUnshared()) {
            countOutage(head.wallMicros() - monotonicMicros - previousOffsetMicros, head.wallMicros());
            tick(head.wallMicros(), head.elapsedMicros());
            releaseDue(head.wallMicros());
        }
        return EntryOperations.read(in, new OperationHandler(head.wallMicros(), previousTerm)) || start != null;
    }

    /**
     * Begins a leader's term. The membership lease of every node is renewed for a full lease time, because the nodes
     * could not renew their leases during the unknown time without a leader.
     */
    private void begin(Head head, TermStart start) {
        if (term == 0) {
            LockCommand.Configure settings = start.settings();
            int level = head.version() == EntryCodec.VERSION_1 ? LockTable.FIRST_LEVEL : BOOTSTRAP_LEVEL;
            // Start the fencing tokens at the current time. If this cluster replaces one whose data was lost, the new
            // tokens are then still greater than the old ones.
            locks = new LockTable(level, settings.limits(), settings.zone(), head.wallMicros());
        }
        term = head.term();
        termChangeMicros = monotonicMicros;
        termZeroMicros = monotonicMicros - head.elapsedMicros();
        // The new leader may use a different lease time. Nodes that have not seen this entry yet still rely on the
        // previous one, so renew the leases for the longer of the two times.
        long graceMicros = Math.max(leaseMicros, start.leaseMicros());
        leaseMicros = start.leaseMicros();
        nodes.forEach(node -> node.extendLease(monotonicMicros + graceMicros));
        shared.clear();
        if (head.version() > EntryCodec.VERSION_1 && !locks.rules().isSameOnAllNodes()) {
            settingsWhenShared = start.settings();
        } else {
            configure(start.settings(), head.wallMicros());
            locks.raiseToken(head.wallMicros());
        }
    }

    long termChangeMicros() {
        return termChangeMicros;
    }

    private void configure(LockCommand.Configure wanted, long wallMicros) {
        if (!locks.hasSettings(wanted.limits(), wanted.zone())) {
            apply(new LockCommand.Configure(locks.settingsVersion() + 1, wallMicros, wanted.limits(), wanted.zone()));
        }
    }

    /**
     * Advances the table's time. After an election, client leases cannot expire for a grace period, so that every
     * client has a chance to reconnect. The grace period is as long as a node's membership lease.
     *
     * @param elapsedMicros how long the leader has been in office
     */
    private void tick(long wallMicros, long elapsedMicros) {
        apply(
                locks.rules().hasLeases()
                        ? new LockCommand.Tick(wallMicros, monotonicMicros, elapsedMicros >= leaseMicros)
                        : new LockCommand.Tick(wallMicros));
    }

    /**
     * Makes keep times count a period without a leader. Only the wall clock can measure it, which is acceptable because
     * a wrong keep time takes no lock from its holder.
     *
     * @param outageMicros how much further the wall clock has advanced than the monotonic time since the previous entry
     */
    private void countOutage(long outageMicros, long wallMicros) {
        if (outageMicros >= MIN_OUTAGE_MICROS && locks.rules().keepTimesRunDuringOutages()) {
            apply(new LockCommand.CountOutage(outageMicros, wallMicros));
        }
    }

    /** Releases the locks of the lost epochs whose grace period is over. */
    private void releaseDue(long wallMicros) {
        for (PendingReleases.Release due = releases.takeDue(monotonicMicros);
                due != null;
                due = releases.takeDue(monotonicMicros)) {
            apply(new LockCommand.LoseNode(due.node(), due.lastCounter(), wallMicros));
        }
    }

    /**
     * Returns the wall clock time of the table's next deadline or the next pending release. The leader must write an
     * entry at that time, because the table processes deadlines only when it applies an entry.
     *
     * @param elapsedMicros how long this node has been the leader; negative if it is not the leader
     */
    long nextDeadlineMicros(long nowMicros, long elapsedMicros) {
        long lease = Math.max(locks.nextLeaseDeadlineMicros(), termZeroMicros + leaseMicros);
        long due = Math.min(lease, releases.nextDueMicros());
        if (due == Long.MAX_VALUE || elapsedMicros < 0) {
            return locks.nextDeadlineMicros();
        }
        long leftMicros = due - termZeroMicros - elapsedMicros;
        return Math.min(locks.nextDeadlineMicros(), nowMicros + Math.max(0, leftMicros));
    }

    /** Returns the number of the node whose commands are being applied, or 0 if no command is being applied. */
    int originNode() {
        return originNode;
    }

    /**
     * Whether the nodes are still waiting for the leader to send its copy of the lock table. The table is frozen during
     * that wait.
     */
    boolean isUnshared() {
        return settingsWhenShared != null;
    }

    int sharedSegments() {
        return shared.size();
    }

    private void apply(LockCommand command) {
        listener.onApplied(command, locks.apply(command));
    }

    LockTable locks() {
        return locks;
    }

    /** Returns the term of the most recent leader, or 0 if there has been no leader yet. */
    long term() {
        return term;
    }

    ClusterStatus.Levels levels() {
        return new ClusterStatus.Levels(
                locks.level(), nodes.stream().collect(Collectors.toMap(node -> node.id, node -> node.level)));
    }

    long leaseMicros() {
        return leaseMicros;
    }

    long lossGraceMicros() {
        return releases.graceMicros;
    }

    /** Returns the member ids of the nodes that may have clients. */
    Set<String> openNodes() {
        return nodes.stream().filter(node -> node.open).map(node -> node.id).collect(Collectors.toSet());
    }

    List<KnownNode> nodes() {
        return nodes;
    }

    @Nullable
    KnownNode node(String id) {
        for (KnownNode node : nodes) {
            if (node.id.equals(id)) {
                return node;
            }
        }
        return null;
    }

    /** See {@link KnownNode#removal}. */
    String removal(String id) {
        KnownNode node = node(id);
        return node == null ? "" : node.removal;
    }

    /**
     * Returns operations that expire the nodes whose lease is over.
     *
     * @param elapsedMicros time for which the leader has led
     * @param isExempt whether a node must not be expired yet
     */
    byte[] expirations(long elapsedMicros, Predicate<KnownNode> isExempt) {
        SnapshotWriter out = new SnapshotWriter();
        for (KnownNode node : nodes) {
            if (node.open && node.leaseEndMicros <= termZeroMicros + elapsedMicros && !isExempt.test(node)) {
                EntryOperations.writeExpireNode(out, node.number, node.epoch);
            }
        }
        return out.toBytes();
    }

    private final class OperationHandler implements EntryOperations.Handler {
        private final long wallMicros;

        /** Term of the entry before this one. */
        private final long previousTerm;

        OperationHandler(long wallMicros, long previousTerm) {
            this.wallMicros = wallMicros;
            this.previousTerm = previousTerm;
        }

        @Override
        public void onOpenNode(String id, long epoch, long process, long sentMicros, int level) {
            KnownNode node = node(id);
            // Accept the request only if it asks for the epoch after the node's current one. Starting an epoch closes
            // the node's sessions, so a late or duplicate request would close sessions that are in use.
            if (epoch != (node == null ? 0 : node.epoch) + 1
                    || isUnshared()
                    || !removal(id).isEmpty()) {
                return;
            }
            if (node == null) {
                node = add(id);
            }
            lose(node);
            node.epoch = epoch;
            node.isStopping &= node.process == process;
            node.hasPromised &= node.isStopping;
            node.process = process;
            node.open = true;
            node.level = level;
            node.lastCommand = 0;
            node.sentMicros = sentMicros;
            node.leaseEndMicros = monotonicMicros + leaseMicros;
        }

        @Override
        public void onRenew(int number, long epoch, long sentMicros) {
            KnownNode node = nodeInEpoch(number, epoch);
            if (node != null) {
                node.sentMicros = Math.max(node.sentMicros, sentMicros);
                node.extendLease(monotonicMicros + leaseMicros);
            }
        }

        @Override
        public void onCommands(int number, long epoch, long first, int count, SnapshotReader commands) {
            KnownNode node = nodeInEpoch(number, epoch);
            for (int i = 0; i < count; i++) {
                LockCommand command = CommandCodec.read(commands, wallMicros);
                if (node != null && first + i == node.lastCommand + 1) {
                    node.lastCommand++;
                    originNode = node.number;
                    apply(command);
                }
            }
            originNode = 0;
        }

        @Override
        public void onExpireNode(int number, long epoch) {
            KnownNode node = nodeInEpoch(number, epoch);
            // Check the lease again, because a heartbeat may have been applied since the leader decided to expire the
            // node.
            if (node != null && node.leaseEndMicros <= monotonicMicros && !isUnshared()) {
                lose(node);
                listener.onExpired(node.id);
            }
        }

        @Override
        public void onCloseNode(int number, long epoch) {
            KnownNode node = nodeInEpoch(number, epoch);
            if (node != null) {
                endEpoch(node, true);
            }
        }

        @Override
        public void onDeparture(int number, long epoch, boolean isStopping, boolean hasPromised) {
            KnownNode node = nodeInEpoch(number, epoch);
            if (node != null && locks.rules().hasPromises()) {
                node.isStopping |= isStopping;
                node.hasPromised = hasPromised;
            }
        }

        @Override
        public void onSetLossGrace(long graceMicros) {
            if (locks.rules().hasLossGrace()) {
                releases.graceMicros = graceMicros;
            }
        }

        @Override
        public void onShare(int number, boolean isLast, byte[] segment) {
            LockCommand.Configure settings = settingsWhenShared;
            if (settings == null || number != shared.size()) {
                return;
            }
            shared.add(segment);
            if (isLast) {
                locks = LockTable.restore(shared.iterator());
                shared.clear();
                settingsWhenShared = null;
                apply(new LockCommand.Tick(wallMicros));
                apply(new LockCommand.RaiseLevel(BOOTSTRAP_LEVEL, wallMicros));
                configure(settings, wallMicros);
            }
        }

        @Override
        public void onRaiseLevel(int level, String release) {
            if (level > LockTable.NEWEST_LEVEL) {
                throw new LaterReleaseException(level, release);
            }
            if (level == locks.level() + 1 && !isUnshared()) {
                levelRelease = release;
                apply(new LockCommand.RaiseLevel(level, wallMicros));
            }
        }

        @Override
        public void onRecover(long lastTerm) {
            // Every leader of a recovered cluster writes this operation at the start of its term. Apply it only for the
            // first leader after the recovery.
            if (previousTerm <= lastTerm && !isUnshared()) {
                apply(new LockCommand.Recover(wallMicros));
            }
        }

        @Override
        public void onCheck(long number) {
            if (!isUnshared()) {
                listener.onCheck(number);
            }
        }

        @Override
        public void onDigest(int number, long check, long digest) {
            if (number >= 1 && number <= nodes.size()) {
                listener.onDigest(nodes.get(number - 1).id, check, digest);
            }
        }

        @Override
        public void onBarNode(String id, String why) {
            KnownNode node = node(id);
            if (node == null) {
                node = add(id);
            }
            if (node.open && !why.isEmpty()) {
                // If the node's membership lease is still valid, ignore the request to bar the node, because its
                // clients may still rely on their locks.
                if (node.leaseEndMicros > monotonicMicros || isUnshared()) {
                    return;
                }
                lose(node);
            }
            node.removal = why;
        }

        private KnownNode add(String id) {
            KnownNode node = new KnownNode(id, nodes.size() + 1);
            nodes.add(node);
            return node;
        }

        /** Returns the node with this number if the given epoch is its current, open epoch, and null otherwise. */
        private @Nullable KnownNode nodeInEpoch(int number, long epoch) {
            KnownNode node = number >= 1 && number <= nodes.size() ? nodes.get(number - 1) : null;
            return node != null && node.open && node.epoch == epoch ? node : null;
        }

        private void lose(KnownNode node) {
            if (node.open) {
                endEpoch(node, false);
            }
        }

        /** @param isDisconnected whether the node has closed the connections of its clients in an orderly way */
        private void endEpoch(KnownNode node, boolean isDisconnected) {
            node.open = false;
            long last = locks.lastSessionOf(node.number);
            if (!locks.rules().hasLossGrace()) {
                apply(new LockCommand.LoseNode(node.number, last, wallMicros));
                return;
            }
            // The sessions of earlier epochs keep their own grace period.
            long first = releases.lastCounterOf(node.number) + 1;
            apply(new LockCommand.LoseSessions(node.number, first, last, wallMicros));
            if (locks.hasSessions(node.number, first, last)) {
                releases.add(node.number, last, isDisconnected, monotonicMicros);
            }
        }
    }

    /**
     * Thrown for a table level that this release does not support. A node that ignored the level would diverge from the
     * others.
     */
    private static final class LaterReleaseException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        LaterReleaseException(int level, String release) {
            super("the cluster is at level " + level + " because a node running flomd " + release + " has been its"
                    + " leader, but this release supports levels up to " + LockTable.NEWEST_LEVEL
                    + "; start this node with flomd " + release + " or a later release");
        }
    }
}
