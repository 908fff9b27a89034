package io.flomd.raft;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.MemberIds;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.cluster.ReplicatedLog;
import io.flomd.cluster.ReplicatedStateMachine;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.raft.storage.SnapshotManager;
import io.flomd.raft.storage.StartRefusedException;
import io.flomd.raft.tls.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated log of a cluster node, based on Apache Ratis. This class is the entry point of its package: it creates
 * the other components and delegates to them.
 *
 * <p>Startup has two steps. The constructor locks and checks the {@link DataDirectory}, which determines the member id
 * that the engine needs. {@link #start} then binds the port and starts the background tasks. One port carries both the
 * Raft protocol and the {@link NodeMessages}. The port is open even while the node has no log, so that the node can
 * bootstrap a cluster, be added to one, or report its removal.
 *
 * <p>Winning an election does not immediately make this node the leader for the state machine. {@link MembershipProbe}
 * must first have tried to reach the other nodes, and {@link MemberClocks} must have approved this node's clock.
 *
 * <p>Ratis and other nodes can call in before {@link #start} has finished, so callbacks must expect {@link #running} to
 * be null. The methods of {@link ReplicatedLog} do not block. Membership changes are forwarded to the leader and may
 * block for minutes. Thread-safe.
 */
public final class RatisLog implements ReplicatedLog, ClusterAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

    /**
     * The timeout for a membership change that is forwarded to the leader. It is longer than the leader may take for a
     * removal plus an addition. The leader therefore times out first, and the user sees the leader's more informative
     * error message.
     */
    private static final Duration CHANGE_TIMEOUT = CHANGE_LIMIT.multipliedBy(2).plusMinutes(1);

    /** How long a change waits for a leader. */
    private static final Duration LEADER_CHANGE_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration LEADER_CHANGE_PAUSE = Duration.ofMillis(100);

    private static final String SEPARATOR = " ";
    /**
     * A forwarded change has three parts: its kind, the node's name, and the address or the reason. Only the last may
     * contain spaces.
     */
    private static final int PARTS = 3;

    private static final LogStatus NOT_A_MEMBER = new LogStatus(LogStatus.Role.FOLLOWER, 0, null, -1, -1, List.of());

    private final NodeSettings settings;
    private final @Nullable NodeIdentity identity;
    private final Predicate<String> clients;
    private final FatalErrorHandler fatalErrors;
    private final DataDirectory directory;
    private final NodeLinks links;
    private final IncomingCalls calls = new IncomingCalls();
    private final @Nullable ClusterRecovery recovery;
    private final String id;
    private volatile @Nullable Running running;

    /** Whether Ratis has closed the log by itself, which may happen before {@link #running} is set. */
    private volatile boolean isClosedByRatis;

    private record Running(
            RatisNode node,
            ReplicatedStateMachine machine,
            SnapshotManager snapshots,
            MembershipManager membership,
            MembershipProbe probe,
            MembershipChanges changes,
            StaleConnectionMonitor connections,
            MemberClocks clocks,
            StallMonitor stalls,
            MemberWatch members) {}

    /**
     * Opens the data directory.
     *
     * @param identity the TLS credentials, or null for unencrypted connections, which are suitable only for nodes on
     *     one host
     * @param clients drains this node before its removal. It receives who is removing the node and why, refuses new
     *     clients, and returns whether all current clients have finished. It must not block and may be called
     *     repeatedly
     * @throws StartRefusedException if the directory belongs to another node or cannot be used
     * @throws io.flomd.raft.storage.DamagedFileException if the log is damaged
     */
    public RatisLog(
            NodeSettings settings,
            @Nullable NodeIdentity identity,
            Predicate<String> clients,
            FatalErrorHandler fatalErrors)
            throws IOException {
        this.settings = settings;
        this.identity = identity;
        this.clients = clients;
        this.fatalErrors = fatalErrors;
        try {
            this.directory = DataDirectory.open(settings);
        } catch (IOException e) {
            throw StartRefusedException.of(settings.directory(), e);
        }
        try {
            this.recovery = directory.isRecoveryRequested() ? new ClusterRecovery(settings, directory) : null;
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw StartRefusedException.of(settings.directory(), e);
        }
        this.id = recovery == null ? directory.record().id() : recovery.id();
        this.links = new NodeLinks(identity);
    }

    /** @throws UncheckedIOException if the port is in use, or the disk cannot be used */
    @Override
    public void start(ReplicatedStateMachine machine) {
        SnapshotManager snapshots = new SnapshotManager(machine, settings.snapshotBytes(), fatalErrors);
        try {
            if (!settings.isSingleServer()) {
                checkPortIsFree();
            }
            if (recovery != null) {
                recovery.prepare();
            }
            Running started = createComponents(machine, snapshots);
            running = started;
            if (recovery != null) {
                recovery.complete(started.membership, started.node);
            }
            startBackgroundTasks(started);
        } catch (IOException e) {
            snapshots.close();
            close();
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Starts Ratis, which binds the port, and creates the components that use it. */
    private Running createComponents(ReplicatedStateMachine machine, SnapshotManager snapshots) throws IOException {
        RatisStateMachine adapter =
                new RatisStateMachine(machine, snapshots, fatalErrors, this::onElected, this::onClosedByRatis);
        RatisNode node = startRatis(adapter);
        MembershipManager membership = new MembershipManager(settings, directory, links, node, machine, fatalErrors);
        MembershipProbe probe = new MembershipProbe(settings, links, node, membership, this::onStaleCopy, fatalErrors);
        StaleConnectionMonitor connections =
                new StaleConnectionMonitor(node, links, membership, settings.electionTimeout());
        MemberClocks clocks = new MemberClocks(node, links, machine, settings.maxClockDifference(), () -> {
            if (probe.isFirstRoundDone()) {
                adapter.lead();
            }
        });
        MembershipChanges changes =
                new MembershipChanges(settings.electionTimeout(), node, links, membership, machine, clocks);
        return new Running(
                node,
                machine,
                snapshots,
                membership,
                probe,
                changes,
                connections,
                clocks,
                new StallMonitor(node, machine, calls),
                new MemberWatch(node, membership, answer -> {
                    calls.onAnswer(answer.record().id());
                    probe.checkAgainst(answer);
                }));
    }

    private RatisNode startRatis(RatisStateMachine adapter) throws IOException {
        NodeRecord record = directory.record();
        // During a recovery, do not open the log here. ClusterRecovery opens it after checking that no other member is
        // running.
        boolean opensLog = recovery == null && record.state() == NodeRecord.State.MEMBER;
        return new RatisNode(
                settings,
                identity,
                id,
                opensLog ? record : null,
                directory.log(),
                adapter,
                service(),
                this::onStaleCopy,
                this::onPredecessorCalled,
                fatalErrors);
    }

    private void startBackgroundTasks(Running started) {
        if (isClosedByRatis) {
            started.probe.onLogClosed();
        }
        started.connections.start();
        started.stalls.start();
        if (!settings.isSingleServer()) {
            started.members.start();
        }
        started.clocks.start(started.changes::transferLeadership);
        started.probe.start(started.clocks::onElected);
    }

    /**
     * Stops this node because its data directory is an outdated copy, such as a restored backup. Also marks the
     * directory so that no later process can start with it.
     */
    private void onStaleCopy(String why) {
        markUnusable(why);
        fatalErrors.onFatalError("the data directory", new IllegalStateException(why));
    }

    private void onElected() {
        Running current = running;
        // If this node wins an election before startup has finished, ignore the event. The first clock comparison will
        // notice that the node has been elected.
        if (current != null) {
            current.clocks.onElected();
        }
    }

    /** Called when Ratis has closed the log by itself. */
    void onClosedByRatis() {
        isClosedByRatis = true;
        Running current = running;
        if (current != null) {
            current.probe.onLogClosed();
        }
    }

    private void onPredecessorCalled() {
        Running current = running;
        if (current != null) {
            current.membership.onPredecessorCalled();
        }
    }

    /** Checks that the port is free. If Ratis found the port in use, it would log 200 lines and exit the process. */
    private void checkPortIsFree() throws StartRefusedException {
        String host = settings.listenHost();
        int port = settings.listenPort();
        InetSocketAddress address = host == null ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
        try (ServerSocket socket = new ServerSocket()) {
            // Allow binding while connections of a previous process are in TIME_WAIT.
            socket.setReuseAddress(true);
            socket.bind(address);
            LOG.info(
                    "listening for other nodes on {} port {}",
                    socket.getInetAddress().isAnyLocalAddress()
                            ? "all addresses,"
                            : socket.getInetAddress().getHostAddress(),
                    port);
        } catch (IOException e) {
            throw new StartRefusedException("cannot listen on cluster port " + port + " at "
                    + (host == null ? "all addresses" : host) + ": " + e.getMessage());
        }
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        if (entry.length > RatisSettings.MAX_ENTRY_BYTES) {
            // Refuse an oversized entry before it reaches Ratis, because Ratis would make this node step down as the
            // leader.
            return CompletableFuture.failedFuture(new IllegalArgumentException("an entry of " + entry.length
                    + " bytes is too long; the limit is " + RatisSettings.MAX_ENTRY_BYTES));
        }
        Running current = running;
        return current == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the server is starting"))
                : current.node.propose(entry);
    }

    @Override
    public CompletionStage<Void> sendToLeader(byte[] message) {
        Running current = running;
        RaftPeer leader = current == null ? null : current.node.leader();
        if (current == null || leader == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the cluster has no leader"));
        }
        if (isSelf(leader)) {
            current.machine.onMessage(message);
            return CompletableFuture.completedFuture(null);
        }
        return links.to(current.node.addresses().of(leader)).send(message);
    }

    @Override
    public void reportCommit() {
        Running current = running;
        if (current != null) {
            current.node.followers.sendCommitIndex();
        }
    }

    @Override
    public LogStatus status() {
        Running current = running;
        RaftServer.Division division = current == null ? null : current.node.division();
        if (current == null || division == null) {
            return NOT_A_MEMBER;
        }
        DivisionInfo info = division.getInfo();
        RaftPeerId leader = info.getLeaderId();
        return new LogStatus(
                LogStatus.Role.valueOf(info.getCurrentRole().name()),
                info.getCurrentTerm(),
                leader == null ? null : MemberIds.nameOf(leader.toString()),
                division.getRaftLog().getLastCommittedIndex(),
                info.getLastAppliedIndex(),
                Stream.concat(
                                members(current, division, RaftPeerRole.FOLLOWER, true),
                                members(current, division, RaftPeerRole.LISTENER, false))
                        .sorted(Comparator.comparing(LogStatus.Member::name))
                        .toList());
    }

    @Override
    public boolean isSoleVoter() {
        Running current = running;
        return current != null && current.node.isSoleVoter();
    }

    private Stream<LogStatus.Member> members(
            Running current, RaftServer.Division division, RaftPeerRole role, boolean votes) {
        return division.getRaftConf().getCurrentPeers(role).stream()
                .map(peer -> member(current, division, peer, votes));
    }

    private LogStatus.Member member(Running current, RaftServer.Division division, RaftPeer peer, boolean votes) {
        long committed = division.getRaftLog().getLastCommittedIndex();
        FollowerInfo follower = current.node.followers.progressOf(peer.getId());
        Long last = follower == null ? null : (Long) follower.getMatchIndex();
        if (isSelf(peer)) {
            last = division.getInfo().getLastAppliedIndex();
        }
        Boolean answers = follower == null
                ? current.members.answers(peer.getId().toString())
                : (Boolean) !isSilent(current, peer);
        Long entriesBehind = last == null ? null : (Long) Math.max(0, committed - last);
        return new LogStatus.Member(peer.getId().toString(), peer.getAddress(), votes, answers, entriesBehind);
    }

    private boolean isSilent(Running current, RaftPeer follower) {
        return current.node.followers.silentFor(settings.electionTimeout()).contains(follower);
    }

    @Override
    public @Nullable String problem() {
        String hanging = requireRunning().stalls.problem();
        if (settings.isSingleServer()) {
            return hanging != null || isSoleVoter() ? hanging : "the server is loading its data";
        }
        String problem = hanging == null ? requireRunning().probe.problem() : hanging;
        return problem == null && status().leader() == null
                ? "the cluster has no leader: a majority of the members must be running and able to reach each other"
                : problem;
    }

    @Override
    public Clock clock() {
        return requireRunning().clocks.clock();
    }

    @Override
    public Stalls stalls() {
        return requireRunning().stalls.stalls();
    }

    @Override
    public Storage storage() {
        SnapshotManager snapshots = requireRunning().snapshots;
        UUID cluster = directory.record().cluster();
        return new Storage(
                cluster == null
                        ? 0
                        : DataDirectory.bytes(directory.logOf(cluster).toFile()),
                settings.directory().toFile().getUsableSpace(),
                snapshots.lastBytes,
                snapshots.lastMillis);
    }

    @Override
    public Disk disk() {
        Running current = running;
        TermIndex last = current == null ? null : current.node.lastEntry();
        return new Disk(
                id,
                directory.record().cluster(),
                last == null ? 0 : last.getTerm(),
                last == null ? -1 : last.getIndex());
    }

    @Override
    public long recoveredTerm() {
        return directory.record().lineage().recoveredTerm();
    }

    @Override
    public @Nullable Duration sinceRecovery() {
        long millis = directory.record().lineage().recoveredMillis();
        return millis == 0 ? null : Duration.ofMillis(Math.max(0, System.currentTimeMillis() - millis));
    }

    @Override
    public void add(String name, String address) throws RefusedChangeException {
        checkNoSpaces(address);
        if (settings.isSingleServer()) {
            throw new RefusedChangeException(
                    "this single server has no port for other nodes; set flom.cluster.members and flom.cluster.node="
                            + settings.node() + ", restart it, and try again");
        }
        change(MembershipChanges.ADD, name, address);
    }

    @Override
    public void remove(String name, String why) throws RefusedChangeException {
        change(MembershipChanges.REMOVE, name, why);
    }

    @Override
    public void lead(String name) throws RefusedChangeException {
        change(MembershipChanges.LEAD, name, "");
    }

    private static void checkNoSpaces(String word) throws RefusedChangeException {
        if (word.contains(SEPARATOR)) {
            throw new RefusedChangeException(
                    "'" + word + "' contains a space, which is not allowed in node names and addresses");
        }
    }

    private void change(String kind, String name, String more) throws RefusedChangeException {
        checkNoSpaces(name);
        String what = String.join(SEPARATOR, kind, name, more);
        // Only the pauses count, because an attempt may have run for minutes before its leader failed.
        long pauses = LEADER_CHANGE_TIMEOUT.dividedBy(LEADER_CHANGE_PAUSE);
        String problem;
        do {
            problem = forwardToLeader(what);
        } while (problem.equals(MembershipChanges.NOT_LEADING)
                && requireRunning().node.division() != null
                && pauses-- > 0
                && !links.awaitClose(LEADER_CHANGE_PAUSE));
        if (problem.equals(MembershipChanges.NOT_LEADING)) {
            throw new RefusedChangeException("the cluster has no leader, so it cannot be changed");
        } else if (!problem.isEmpty()) {
            throw new RefusedChangeException(problem);
        }
    }

    /** Passes a change to the leader. Returns the reason for a refusal, or an empty string on success. */
    private String forwardToLeader(String what) {
        RatisNode node = requireRunning().node;
        RaftPeer leader = node.leader();
        if (leader == null) {
            return MembershipChanges.NOT_LEADING;
        }
        try {
            return isSelf(leader)
                    ? makeChange(what)
                    : Utf8.decode(links.to(node.addresses().of(leader))
                            .call(NodeMessages.CHANGE, Utf8.encode(what), CHANGE_TIMEOUT));
        } catch (RuntimeException e) {
            // A leader that has just died is still known until the next election begins.
            return Status.fromThrowable(e).getCode() == Status.Code.UNAVAILABLE
                    ? MembershipChanges.NOT_LEADING
                    : "the change failed: " + NodeLink.reason(e);
        }
    }

    /** Makes a change as the leader. Returns the reason for a refusal, or an empty string on success. */
    private String makeChange(String what) {
        // Run the change in its own gRPC context, so that it continues if the caller disconnects. In the caller's
        // context, a disconnect would cancel all calls that the change makes to other nodes.
        Context independent = Context.current().fork();
        Context previous = independent.attach();
        try {
            requireRunning().changes.make(List.of(what.split(SEPARATOR, PARTS)));
            return "";
        } catch (RefusedChangeException e) {
            return NodeLink.reason(e);
        } catch (IOException | RuntimeException e) {
            return "the change failed: " + NodeLink.reason(e);
        } finally {
            independent.detach(previous);
        }
    }

    private boolean isSelf(RaftPeer peer) {
        return peer.getId().toString().equals(id);
    }

    @Override
    public int maxEntryBytes() {
        return RatisSettings.MAX_ENTRY_BYTES;
    }

    @Override
    public void markUnusable(String why) {
        try {
            directory.markUnusable(why);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Running current = running;
        try {
            if (current != null) {
                current.stalls.close();
                current.members.close();
                current.clocks.close();
                current.changes.transferLeadership();
                current.connections.close();
            }
            links.close();
            if (current != null) {
                current.node.close();
                current.snapshots.close();
            }
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Running requireRunning() {
        Running current = running;
        if (current == null) {
            throw new IllegalStateException("the server is starting");
        }
        return current;
    }

    private ServerServiceDefinition service() {
        return NodeService.of(
                this::onMessage,
                Map.of(
                        NodeMessages.HANDSHAKE,
                        question -> onHandshake(NodeHandshake.of(question)).bytes(),
                        NodeMessages.JOIN,
                        question -> requireRunning()
                                .membership
                                .join(NodeHandshake.of(question))
                                .bytes(),
                        NodeMessages.CHANGE,
                        NodeService.ofText(this::makeChange),
                        NodeMessages.DRAIN,
                        NodeService.ofText(this::drainClients),
                        NodeMessages.REMOVAL,
                        NodeService.ofText(this::removal),
                        NodeMessages.CLOCK,
                        question -> Utf8.encode(
                                Long.toString(requireRunning().machine.nowMicros()))));
    }

    private NodeHandshake onHandshake(NodeHandshake caller) {
        calls.onCall(caller.record().id());
        return requireRunning().membership.merge(caller);
    }

    /** Receives a message for the leader's state machine. Returns whether this node leads. */
    private boolean onMessage(byte[] message) {
        Running current = requireRunning();
        RaftServer.Division division = current.node.division();
        if (division == null || !division.getInfo().isLeader()) {
            return false;
        }
        current.machine.onMessage(message);
        return true;
    }

    /**
     * Starts or continues to drain this node's clients. Returns a description of what the drain is still waiting for,
     * or an empty string if the drain has finished.
     */
    private String drainClients(String why) {
        return !requireRunning().membership.onRemovalStarted(why) || clients.test(why)
                ? ""
                : "its clients have not finished";
    }

    /**
     * Returns who removed the member with this id, and why. If no removal of that member has been committed, returns an
     * empty string.
     */
    private String removal(String member) {
        Running current = requireRunning();
        return current.node.isMember(member) ? "" : current.machine.removal(member);
    }
}
