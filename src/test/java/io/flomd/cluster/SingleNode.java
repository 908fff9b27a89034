package io.flomd.cluster;

import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.engine.SlewingClock;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Creates the engine of a single-node cluster with an in-memory log. */
public final class SingleNode {
    private SingleNode() {}

    /** Starts an engine and waits until it accepts clients. */
    public static ReplicatedEngine start(
            LockLimits limits,
            TableZone zone,
            EngineClock wall,
            EngineObserver observer,
            FatalErrorHandler fatalErrors) {
        ClusterSettings settings = settings("n1", Duration.ofSeconds(5), Duration.ofMillis(500), limits, zone, false);
        return start(settings, new MemoryLog(), clock(wall, System::nanoTime), observer, fatalErrors);
    }

    /** Returns settings with consistency checks turned off. */
    static ClusterSettings settings(
            String node, Duration lease, Duration renewal, LockLimits limits, TableZone zone, boolean setsZone) {
        return new ClusterSettings(
                node,
                lease,
                renewal,
                ClusterSettings.LOSS_GRACE,
                Duration.ofMinutes(5),
                limits,
                zone,
                setsZone,
                LockTable.NEWEST_LEVEL,
                Duration.ZERO,
                "test");
    }

    /** Returns a clock whose wall time a test can set or stop, while leases use a separate time source. */
    static SlewingClock clock(EngineClock wall, LongSupplier leaseNanos) {
        return new SlewingClock(wall, () -> wall.nowMicros() * 1_000) {
            @Override
            public long monotonicMicros() {
                return leaseNanos.getAsLong() / 1_000;
            }

            @Override
            public long wallOffsetMicros() {
                return 0;
            }
        };
    }

    static ReplicatedEngine start(
            ClusterSettings settings,
            MemoryLog log,
            SlewingClock clock,
            EngineObserver observer,
            FatalErrorHandler fatalErrors) {
        ReplicatedEngine engine = new ReplicatedEngine(
                settings,
                log,
                clock,
                new PeriodicTimer(),
                ForkJoinPool.commonPool(),
                ThreadLocalRandom.current().nextLong(),
                observer,
                fatalErrors);
        engine.start();
        await().pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> engine.status().isReady());
        return engine;
    }
}
