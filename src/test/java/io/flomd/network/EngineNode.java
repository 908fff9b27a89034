package io.flomd.network;

import io.flomd.cluster.ClusterSettings;
import io.flomd.cluster.ReplicatedEngine;
import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.EngineClock;
import io.flomd.engine.SlewingClock;
import io.flomd.raft.NodeSettings;
import io.flomd.raft.RatisLog;
import io.flomd.raft.tls.NodeIdentity;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A cluster node that runs in the test's JVM, with a real engine, log and data directory but no client listeners. */
final class EngineNode implements AutoCloseable {

    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration ELECTION = Duration.ofMillis(750);
    private static final Duration CLOCKS = Duration.ofSeconds(10);

    /** How long a node drains before its removal. Tests interrupt removals during this time. */
    private static final long DRAIN_MILLIS = 500;

    /** The snapshot threshold is small so that new members receive snapshots. */
    private static final int SNAPSHOT_BYTES = 64 * 1024;

    /** The initial limits allow no leases. */
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 100_000);

    private static final NodeSettings.Release RELEASE = new NodeSettings.Release("of the test", LockTable.NEWEST_LEVEL);

    final RatisLog log;
    final ReplicatedEngine engine;
    private final ExecutorService background = Executors.newSingleThreadExecutor();

    private volatile @Nullable CompletableFuture<Void> drain;

    /** Reason for which the process would have exited; null while it runs. */
    private volatile @Nullable String fatalError;

    /**
     * Starts a node with the settings of its host.
     *
     * @throws IOException if the node refuses to start
     */
    EngineNode(ClusterHost host, NodeIdentity identity) throws IOException {
        this(
                new NodeSettings(
                        host.name,
                        host.list,
                        host.disk,
                        host.bootstrap,
                        "127.0.0.1",
                        host.address.port(),
                        ELECTION,
                        CLOCKS,
                        SNAPSHOT_BYTES,
                        RELEASE),
                () -> EngineClock.WALL.nowMicros() + host.clockErrorMicros,
                LEASE,
                LIMITS,
                identity);
    }

    /** Starts a node that sends ten heartbeats and compares its table once in each period of its node lease. */
    EngineNode(
            NodeSettings settings, EngineClock wall, Duration lease, LockLimits limits, @Nullable NodeIdentity identity)
            throws IOException {
        log = new RatisLog(settings, identity, this::drainClients, this::onFatalError);
        SlewingClock clock = new SlewingClock(wall, System::nanoTime);
        engine = new ReplicatedEngine(
                new ClusterSettings(
                        log.disk().id(),
                        lease,
                        lease.dividedBy(10),
                        ClusterSettings.LOSS_GRACE,
                        // The clients accept no promises, and the judge allows for the losses of a recovery.
                        Duration.ZERO,
                        limits,
                        TableZone.UTC,
                        false,
                        LockTable.NEWEST_LEVEL,
                        lease,
                        RELEASE.name()),
                log,
                clock,
                new DeadlineTimer(clock),
                background,
                ThreadLocalRandom.current().nextLong(),
                (command, effects) -> {},
                this::onFatalError);
        try {
            engine.start();
        } catch (UncheckedIOException e) {
            close();
            throw e.getCause();
        }
    }

    private void onFatalError(String where, Throwable cause) {
        fatalError = where + ": " + cause;
    }

    /**
     * Drains like the real service: gives holders some time, disconnects them, and has the cluster release their locks.
     */
    private synchronized boolean drainClients(String why) {
        CompletableFuture<Void> current = drain;
        if (current == null) {
            current = CompletableFuture.runAsync(
                            engine::stopServing, CompletableFuture.delayedExecutor(DRAIN_MILLIS, TimeUnit.MILLISECONDS))
                    .thenCompose(stopped -> engine.releaseSessions().completeOnTimeout(null, 1, TimeUnit.SECONDS));
            drain = current;
        }
        return current.isDone();
    }

    boolean isReady() {
        return drain == null && fatalError == null && engine.status().isReady();
    }

    @Nullable
    String fatalError() {
        return fatalError;
    }

    @Override
    public void close() {
        engine.close();
        background.shutdown();
    }
}
