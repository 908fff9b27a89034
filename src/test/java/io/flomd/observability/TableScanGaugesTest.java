package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.EngineClock;
import io.flomd.engine.StandaloneEngine;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TableScanGaugesTest {
    private static final ResourceName PATH = ResourceName.of("/a/b");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void includesDescendantPathsInHolderAndWaiterCounts() {
        EngineClock clock = () -> 1_000_000_000;
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        try (StandaloneEngine engine = new StandaloneEngine(
                table, clock, new DeadlineTimer(clock), 0, (command, effects) -> {}, (where, cause) -> {})) {
            List<Runnable> looks = new ArrayList<>();
            AtomicLong nanos = new AtomicLong();
            TableScanGauges gauges =
                    new TableScanGauges(new Meters(registry), engine, clock, List.of(PATH), looks::add, nanos::get);
            assertThat(gauges).isNotNull();
            acquire(engine, "/a/b/c");
            acquire(engine, "/a/b/d");
            acquire(engine, "/a/e");
            acquire(engine, "/a/b/c");
            assertThat(looks).as("nobody reads").isEmpty();
            assertThat(gauge("flom.resource.holders")).isZero();
            assertThat(gauge("flom.resource.waiters")).isZero();
            assertThat(looks).as("one for all gauges").hasSize(1);
            looks.remove(0).run();
            assertThat(gauge("flom.resource.holders")).isEqualTo(2);
            assertThat(gauge("flom.resource.waiters")).isEqualTo(1);
            assertThat(registry.get("flom.waiters.longest.line").gauge().value())
                    .isEqualTo(1);
            assertThat(looks).as("it was just done").isEmpty();
            nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            assertThat(gauge("flom.resource.holders")).isEqualTo(2);
            assertThat(looks).hasSize(1);
        }
    }

    @Test
    void retriesLockTableScanAfterWorkerThreadFailsToStart() {
        EngineClock clock = () -> 1_000_000_000;
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        List<Runnable> looks = new ArrayList<>();
        AtomicBoolean hasThread = new AtomicBoolean();
        Executor worker = task -> {
            if (!hasThread.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            looks.add(task);
        };
        try (StandaloneEngine engine = new StandaloneEngine(
                table, clock, new DeadlineTimer(clock), 0, (command, effects) -> {}, (where, cause) -> {})) {
            assertThat(new TableScanGauges(new Meters(registry), engine, clock, List.of(PATH), worker, () -> 0))
                    .isNotNull();
            assertThat(gauge("flom.resource.holders")).isZero();
            hasThread.set(true);
            acquire(engine, "/a/b");
            assertThat(gauge("flom.resource.holders")).isZero();
            assertThat(looks).hasSize(1);
            looks.get(0).run();
            assertThat(gauge("flom.resource.holders")).isEqualTo(1);
        }
    }

    @Test
    void oldestHoldIgnoresALockThatIsOnlyKept() {
        AtomicLong micros = new AtomicLong(1_000_000_000);
        EngineClock clock = micros::get;
        LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 1), TableZone.UTC, 1);
        try (StandaloneEngine engine = new StandaloneEngine(
                table, clock, new DeadlineTimer(clock), 0, (command, effects) -> {}, (where, cause) -> {})) {
            assertThat(new TableScanGauges(
                            new Meters(registry),
                            engine,
                            clock,
                            List.of(PATH),
                            Runnable::run,
                            () -> micros.get() * 1000))
                    .isNotNull();
            LeaseKey key = new LeaseKey(1, 2);
            long week = TimeUnit.DAYS.toMicros(7);
            AcquireRequest request = new AcquireRequest(PATH, LockMode.EX, 1, true, true, 0);
            engine.submit(
                    now -> new LeaseCommand.Open(key, now, new SessionInfo("http", "192.0.2.7:1", null, 0), week));
            engine.submit(now -> new LeaseCommand.Acquire(key, 1, now, request, new LockTimes(0, 0, week)));
            micros.addAndGet(TimeUnit.SECONDS.toMicros(100));
            assertThat(oldestHoldAfterScan()).as("its job still runs").isEqualTo(100);

            engine.submit(now -> new LeaseCommand.Release(key, 1, now, false));
            acquire(engine, "/younger");
            micros.addAndGet(TimeUnit.SECONDS.toMicros(30));
            assertThat(oldestHoldAfterScan()).isEqualTo(30);
            assertThat(gauge("flom.resource.holders")).as("the kept lock").isEqualTo(1);
        }
    }

    private double oldestHoldAfterScan() {
        // Reading any of the gauges starts the scan.
        gauge("flom.resource.holders");
        return registry.get("flom.holders.oldest").gauge().value();
    }

    private static void acquire(StandaloneEngine engine, String name) {
        engine.open(new SessionInfo("tcp", "192.0.2.7:1", null, 0), effect -> {})
                .acquire(new AcquireRequest(ResourceName.of(name), LockMode.EX, 1, true, true, 0));
    }

    private double gauge(String name) {
        return registry.get(name).tag("resource", PATH.text()).gauge().value();
    }
}
