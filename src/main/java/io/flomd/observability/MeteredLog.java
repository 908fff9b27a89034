package io.flomd.observability;

import io.flomd.cluster.ClusterAdmin;
import io.flomd.cluster.ClusterStatus;
import io.flomd.cluster.LogStatus;
import io.flomd.cluster.ReplicatedLog;
import io.flomd.cluster.ReplicatedStateMachine;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Replicated log that counts and times its entries. */
public final class MeteredLog implements ReplicatedLog {
    private static final double MICROS = 1e6;
    private static final double MILLIS = 1e3;

    private final ReplicatedLog log;
    private final LeaseEndMeters leaseEnds;
    private final SafeCounter applied;
    private final SafeCounter failed;
    private final SafeCounter bytes;
    private final SafeCounter terms;

    public MeteredLog(ReplicatedLog log, Meters meters, LeaseEndMeters leaseEnds) {
        this.log = log;
        this.leaseEnds = leaseEnds;
        this.applied = meters.timer(LockMeters.CLUSTER_PROPOSALS);
        this.failed = meters.counter(LockMeters.CLUSTER_PROPOSALS_FAILED);
        this.bytes = meters.counter(LockMeters.CLUSTER_PROPOSED_BYTES);
        this.terms = meters.counter(LockMeters.CLUSTER_LEADER_CHANGES);
    }

    @Override
    public void start(ReplicatedStateMachine machine) {
        log.start(new Machine(machine));
    }

    @Override
    public CompletionStage<Void> propose(byte[] entry) {
        long start = System.nanoTime();
        bytes.add(entry.length);
        return log.propose(entry).whenComplete((done, failure) -> {
            if (failure == null) {
                applied.add(System.nanoTime() - start);
            } else {
                failed.increment();
            }
        });
    }

    @Override
    public CompletionStage<Void> sendToLeader(byte[] message) {
        return log.sendToLeader(message);
    }

    @Override
    public void reportCommit() {
        log.reportCommit();
    }

    @Override
    public LogStatus status() {
        return log.status();
    }

    @Override
    public boolean isSoleVoter() {
        return log.isSoleVoter();
    }

    @Override
    public long recoveredTerm() {
        return log.recoveredTerm();
    }

    @Override
    public @Nullable Duration sinceRecovery() {
        return log.sinceRecovery();
    }

    @Override
    public int maxEntryBytes() {
        return log.maxEntryBytes();
    }

    @Override
    public void markUnusable(String why) {
        log.markUnusable(why);
    }

    @Override
    public void close() {
        log.close();
    }

    /**
     * Registers the gauges of a cluster node. {@code configured} lists the members from its settings, sorted and in the
     * form {@code n1=host:port}.
     */
    public static void registerGauges(
            Meters meters, Supplier<ClusterStatus> engine, ClusterAdmin log, List<String> configured) {
        for (LogStatus.Role role : LogStatus.Role.values()) {
            meters.gauge(
                    LockMeters.CLUSTER_ROLE,
                    () -> log.status().role() == role ? 1 : 0,
                    role.name().toLowerCase(Locale.ROOT));
        }
        meters.gauge(LockMeters.CLUSTER_READY, () -> engine.get().isReady() ? 1 : 0);
        meters.gauge(LockMeters.CLUSTER_LEADER_KNOWN, () -> log.status().leader() != null ? 1 : 0);
        meters.gauge(LockMeters.CLUSTER_TERM, () -> log.status().term());
        meters.gauge(LockMeters.CLUSTER_COMMITTED, () -> log.status().committedIndex());
        meters.gauge(LockMeters.CLUSTER_APPLIED, () -> log.status().appliedIndex());
        meters.gauge(LockMeters.CLUSTER_LEASE, () -> Math.max(0, engine.get().leaseLeftMicros()) / MICROS);
        meters.gauge(LockMeters.CLUSTER_QUIESCENT, () -> engine.get().isQuiescent() ? 1 : 0);
        meters.gauge(LockMeters.CLUSTER_QUEUE, () -> engine.get().unappliedCommands());
        meters.gauge(
                LockMeters.CLUSTER_OPEN_NODES, () -> engine.get().openNodes().size());
        meters.gauge(LockMeters.CLUSTER_SPARE_NODES, () -> engine.get().spareNodes(log.status()));
        meters.gauge(LockMeters.CLUSTER_LEVEL, () -> engine.get().levels().table());
        meters.gauge(LockMeters.CLUSTER_TABLES, () -> engine.get().tables());
        meters.gauge(LockMeters.CLUSTER_MEMBERS, () -> log.status().members().size());
        meters.gauge(LockMeters.CLUSTER_MEMBERS_DIFFER, () -> differs(log.status(), configured) ? 1 : 0);
        meters.gauge(LockMeters.CLUSTER_CLOCK_DIFFERENCE, () -> log.clock().aheadMicros() / MICROS);
        meters.gauge(LockMeters.CLUSTER_DISK_STALL, () -> log.stalls().diskMillis() / MILLIS);
        meters.counter(
                LockMeters.CLUSTER_RESIGNATIONS, log, node -> node.stalls().resignations());
        storage(meters, log, LockMeters.CLUSTER_LOG_BYTES, ClusterAdmin.Storage::logBytes);
        storage(meters, log, LockMeters.CLUSTER_FREE_BYTES, ClusterAdmin.Storage::freeBytes);
        storage(meters, log, LockMeters.CLUSTER_SNAPSHOT_BYTES, ClusterAdmin.Storage::snapshotBytes);
        storage(meters, log, LockMeters.CLUSTER_SNAPSHOT_TIME, storage -> storage.snapshotMillis() / MILLIS);
    }

    private static void storage(
            Meters meters, ClusterAdmin log, LockMeters meter, ToDoubleFunction<ClusterAdmin.Storage> value) {
        meters.gauge(meter, () -> value.applyAsDouble(log.storage()));
    }

    private static boolean differs(LogStatus status, List<String> configured) {
        List<String> actual = status.members().stream()
                .map(member -> member.name() + "=" + member.address())
                .sorted()
                .toList();
        return !actual.isEmpty() && !actual.equals(configured);
    }

    /** Counts leader elections. Each new term counts as one, even if the same node is elected again. */
    private final class Machine implements ReplicatedStateMachine {
        private final ReplicatedStateMachine machine;
        private long lastTerm;

        Machine(ReplicatedStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public void apply(long term, long index, byte[] entry) {
            if (term != lastTerm) {
                lastTerm = term;
                terms.increment();
            }
            machine.apply(term, index, entry);
        }

        @Override
        public void restore(long index, Iterator<byte[]> segments) {
            leaseEnds.onRestore();
            machine.restore(index, segments);
        }

        @Override
        public Iterator<byte[]> segments() {
            return machine.segments();
        }

        @Override
        public int level() {
            return machine.level();
        }

        @Override
        public int risenLevel() {
            return machine.risenLevel();
        }

        @Override
        public String removal(String id) {
            return machine.removal(id);
        }

        @Override
        public void setRemoval(String id, String why) {
            machine.setRemoval(id, why);
        }

        @Override
        public long nowMicros() {
            return machine.nowMicros();
        }

        @Override
        public void confirmTime(long micros) {
            machine.confirmTime(micros);
        }

        @Override
        public void onLeader(boolean leads, long term) {
            machine.onLeader(leads, term);
        }

        @Override
        public void onMessage(byte[] message) {
            machine.onMessage(message);
        }

        @Override
        public @Nullable Pulse pulse() {
            return machine.pulse();
        }
    }
}
