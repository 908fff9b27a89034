package io.flomd.cluster;

import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.FatalErrorHandler;
import io.flomd.engine.SlewingClock;
import io.flomd.table.LockCommand;
import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Makes the engine of a cluster of one node, with a log in memory. */
public final class SingleNode {
    private SingleNode() {}

    /** An engine that takes clients. */
    public static ReplicatedEngine start(
            LockLimits limits,
            TableZone zone,
            EngineClock wall,
            EngineObserver observer,
            FatalErrorHandler fatalErrors) {
        ClusterSettings settings = settings("n1", Duration.ofSeconds(5), Duration.ofMillis(500), limits, zone, false);
        ReplicatedEngine engine =
                start(settings, new MemoryLog(), clock(wall, System::nanoTime), observer, fatalErrors);
        // The log names no members, so the leader does not know that all of them have this release.
        for (int level = engine.query(LockTable::level) + 1; level <= LockTable.NEWEST_LEVEL; level++) {
            int next = level;
            engine.submit(now -> new LockCommand.RaiseLevel(next, now));
            await().until(() -> engine.query(LockTable::level) >= next);
        }
        return engine;
    }

    /** Settings of a node that never compares tables. */
    static ClusterSettings settings(
            String node, Duration lease, Duration renewal, LockLimits limits, TableZone zone, boolean setsZone) {
        return new ClusterSettings(
                node, lease, renewal, limits, zone, setsZone, LockTable.NEWEST_LEVEL, Duration.ZERO, "test");
    }

    /** A clock whose wall time a test can set, or stop, while leases go by another one. */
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
                new SteadyBeat(),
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
