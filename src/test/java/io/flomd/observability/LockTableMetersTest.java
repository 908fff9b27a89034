package io.flomd.observability;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.WholeTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies commands to a real lock table and checks the meters afterwards. */
class LockTableMetersTest {
    private static final SessionId ANNE = new SessionId(0, 1);
    private static final SessionId BERT = new SessionId(0, 2);
    private static final SessionId CARL = new SessionId(0, 3);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final LockTable table = new LockTable(TestLimits.of(3, 1, 2, 16, 100), TableZone.UTC, 1);
    private long nowMicros = 1_000_000_000;
    private final LockTableMeters meters = metersIn(registry);
    private long nanos;
    private final LockTableGauges gauges =
            new LockTableGauges(new Meters(registry), table::counts, () -> nowMicros, () -> nanos += 1_000_000_000);
    private final SessionCommands commands = new SessionCommands();

    @BeforeEach
    void openSessions() {
        apply(SessionCommands.open(ANNE, nowMicros));
        apply(SessionCommands.open(BERT, nowMicros));
        apply(SessionCommands.open(CARL, nowMicros));
    }

    @Test
    void omitsClientsOfOtherNodesFromRequestCountsAndHoldTimes() {
        SessionId elsewhere = new SessionId(7, 1);
        apply(SessionCommands.open(elsewhere, nowMicros));
        meters.onNode(0);
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(elsewhere, "a", LockMode.EX, false);
        acquire(elsewhere, "b", LockMode.EX, true);
        apply(commands.release(elsewhere, nowMicros, ResourceName.of("b"), false));
        assertThat(requests("simple", "EX", "granted")).isEqualTo(1);
        assertThat(requests("simple", "EX", "busy")).isZero();
        assertThat(registry.get("flom.hold").tag("type", "simple").timer().count())
                .isZero();
        apply(commands.release(ANNE, nowMicros, ResourceName.of("a"), false));
        assertThat(registry.get("flom.hold").tag("type", "simple").timer().count())
                .isEqualTo(1);
        assertThat(gauge("flom.holders", "simple", "EX"))
                .as("the table is that of all")
                .isZero();
    }

    @Test
    void countsRequestsByResourceTypeLockModeAndOutcome() {
        acquire(ANNE, "a", LockMode.PR, true);
        acquire(BERT, "a", LockMode.PR, true);
        acquire(CARL, "a", LockMode.EX, false);
        acquire(CARL, "n[2]", LockMode.CR, true);
        assertThat(requests("simple", "PR", "granted")).isEqualTo(2);
        assertThat(requests("simple", "EX", "busy")).isEqualTo(1);
        assertThat(requests("numeric", "EX", "granted")).isEqualTo(1);
        assertThat(registry.get("flom.resources").tag("type", "simple").gauge().value())
                .isEqualTo(1);
        assertThat(gauge("flom.holders", "simple", "PR")).isEqualTo(2);
        assertThat(gauge("flom.holders", "numeric", "EX")).isEqualTo(1);
    }

    @Test
    void recordsWaitTimeAndHoldTimeOfQueuedRequest() {
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(BERT, "a", LockMode.PW, true);
        assertThat(requests("simple", "PW", "enqueued")).isEqualTo(1);
        assertThat(gauge("flom.waiters", "simple", "PW")).isEqualTo(1);
        nowMicros += 3_000_000;
        assertThat(registry.get("flom.waiters.oldest").gauge().value()).isEqualTo(3);

        apply(commands.release(ANNE, nowMicros, ResourceName.of("a"), false));
        assertThat(gauge("flom.waiters", "simple", "PW")).isZero();
        assertThat(gauge("flom.holders", "simple", "EX")).isZero();
        assertThat(gauge("flom.holders", "simple", "PW")).isEqualTo(1);
        assertThat(registry.get("flom.waiters.oldest").gauge().value()).isZero();
        assertThat(registry.get("flom.wait").tag("type", "simple").timer().totalTime(TimeUnit.SECONDS))
                .isEqualTo(3);
        assertThat(registry.get("flom.hold").tag("type", "simple").timer().totalTime(TimeUnit.SECONDS))
                .isEqualTo(3);
        assertThat(requests("simple", "PW", "granted")).isZero();
    }

    @Test
    void countsWaitAsAbandonedWhenClientDisconnects() {
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(BERT, "a", LockMode.EX, true);
        apply(commands.close(BERT, nowMicros));
        assertThat(gauge("flom.waiters", "simple", "EX")).isZero();
        assertThat(waitsEnded("simple", "abandoned")).isEqualTo(1);
        assertThat(registry.get("flom.wait").tag("type", "simple").timer().count())
                .isZero();
    }

    @Test
    void countsLockAsLostWhenSessionClosesWithoutReleasingIt() {
        acquire(ANNE, "a", LockMode.EX, true);
        apply(commands.release(ANNE, nowMicros, ResourceName.of("a"), false));
        assertThat(holdsLost("simple")).isZero();
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(ANNE, "n[2]", LockMode.EX, true);
        apply(commands.close(ANNE, nowMicros));
        assertThat(holdsLost("simple")).isEqualTo(1);
        assertThat(holdsLost("numeric")).isEqualTo(1);
        assertThat(registry.get("flom.hold").tag("type", "simple").timer().count())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void countsLocksOfFailedNodeOnlyOnTheLeader(boolean isLeader) {
        SessionId elsewhere = new SessionId(7, 1);
        apply(SessionCommands.open(elsewhere, nowMicros));
        meters.onNode(0);
        acquire(elsewhere, "a", LockMode.EX, true);
        acquire(ANNE, "a", LockMode.EX, true);

        meters.onOrigin(isLeader);
        apply(new LockCommand.LoseNode(7, 1, nowMicros));

        assertThat(holdsLost("simple")).isEqualTo(isLeader ? 1 : 0);
        assertThat(registry.get("flom.wait").tag("type", "simple").timer().count())
                .as("the wait of this node's own client")
                .isEqualTo(1);
    }

    @Test
    void countsWaitOfFailedNodeAtOnceAndItsLockAfterGracePeriod() {
        SessionId elsewhere = new SessionId(7, 1);
        apply(SessionCommands.open(elsewhere, nowMicros));
        meters.onNode(0);
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(elsewhere, "b", LockMode.EX, true);
        acquire(elsewhere, "a", LockMode.EX, true);

        apply(new LockCommand.LoseSessions(7, 1, 1, nowMicros));
        assertThat(registry.get("flom.waits.ended").counters())
                .filteredOn(counter -> counter.count() == 1)
                .hasSize(1);
        assertThat(holdsLost("simple")).isZero();

        apply(new LockCommand.LoseNode(7, 1, nowMicros));
        assertThat(holdsLost("simple")).isEqualTo(1);
    }

    @Test
    void countsAllLocksOfFailedNodeWhenTheirReleaseTakesSeveralCommands() {
        int sessions = 2_500;
        apply(new LockCommand.Configure(1, nowMicros, LockLimits.INITIAL, TableZone.UTC));
        meters.onNode(0);
        for (int counter = 1; counter <= sessions; counter++) {
            SessionId elsewhere = new SessionId(7, counter);
            apply(SessionCommands.open(elsewhere, nowMicros));
            acquire(elsewhere, "a" + counter, LockMode.EX, true);
        }

        apply(new LockCommand.LoseNode(7, sessions, nowMicros));
        assertThat(holdsLost("simple")).isLessThan(sessions);
        apply(new LockCommand.Tick(nowMicros));
        apply(new LockCommand.Tick(nowMicros));

        assertThat(holdsLost("simple")).isEqualTo(sessions);
    }

    @Test
    void countsLockAsLostWhenItIsTakenOver() {
        LeaseKey operator = new LeaseKey(1L << 5, 1);
        apply(new LockCommand.Configure(1, nowMicros, LockLimits.INITIAL.with(TableLimit.LEASES, 1), TableZone.UTC));
        apply(new LeaseCommand.Open(operator, nowMicros, new SessionInfo("http", "192.0.2.7", null, 0), 30_000_000));
        acquire(ANNE, "a", LockMode.EX, true);
        AcquireOptions takeover = new AcquireOptions(0, null, null, "urgent", true);
        AcquireRequest request =
                new AcquireRequest(ResourceName.of("a"), LockMode.EX, 0, false, true, 0, null, takeover);

        apply(new LeaseCommand.Acquire(operator, 1, nowMicros, request, new LockTimes(0, 0, 0)));
        assertThat(holdsLost("simple")).isEqualTo(1);

        apply(new LeaseCommand.Release(operator, 1, nowMicros, false));
        assertThat(holdsLost("simple")).isEqualTo(1);
    }

    @Test
    void countsClientsWaitingForResourceCreation() {
        acquire(ANNE, "n[2]", LockMode.EX, 2, true, false);
        acquire(BERT, "a", LockMode.PR, 0, true, false);
        assertThat(requests("numeric", "EX", "awaits-creation")).isEqualTo(1);
        assertThat(requests("simple", "PR", "awaits-creation")).isEqualTo(1);
        nowMicros += 1_000_000;
        acquire(CARL, "a", LockMode.EX, true);
        assertThat(gauge("flom.waiters", "simple", "PR")).isEqualTo(1);
        assertThat(registry.get("flom.waiters.oldest").gauge().value()).isEqualTo(1);
        apply(commands.close(CARL, nowMicros));
        assertThat(gauge("flom.waiters", "simple", "PR")).isZero();
        assertThat(gauge("flom.holders", "simple", "PR")).isEqualTo(1);
        apply(commands.close(ANNE, nowMicros));
        assertThat(gauge("flom.waiters", "numeric", "EX")).isZero();
        assertThat(waitsEnded("numeric", "abandoned")).isEqualTo(1);
    }

    @Test
    void countsRefusedRequestsSeparatelyForEachLimit() {
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(BERT, "a", LockMode.EX, true);
        acquire(CARL, "a", LockMode.EX, true);
        assertThat(limit("max-waiters-per-resource")).isEqualTo(1);
        acquire(ANNE, "b", LockMode.EX, true);
        acquire(ANNE, "c", LockMode.EX, true);
        assertThat(limit("max-locks-per-session")).isEqualTo(1);
        acquire(CARL, "c", LockMode.EX, true);
        acquire(CARL, "d", LockMode.EX, true);
        assertThat(limit("max-resources")).isEqualTo(1);
        assertThat(requests("simple", "EX", "too-many-waiters")).isEqualTo(1);
        assertThat(requests("simple", "EX", "too-many-locks")).isEqualTo(1);
        assertThat(requests("simple", "EX", "too-many-resources")).isEqualTo(1);
    }

    @Test
    void countsRefusalWhenResourcePathIsTooDeep() {
        acquire(ANNE, "/a".repeat((int) TableLimit.PATH_LEVELS.initial()), LockMode.EX, true);
        assertThat(limit("max-path-levels")).isZero();
        acquire(ANNE, "/a".repeat((int) TableLimit.PATH_LEVELS.initial() + 1), LockMode.EX, true);
        assertThat(limit("max-path-levels")).isEqualTo(1);
        assertThat(requests("hierarchical", "EX", "path-too-deep")).isEqualTo(1);
    }

    @Test
    void allGaugesReturnToZeroWhenTableIsEmpty() {
        acquire(ANNE, "/x/y", LockMode.PW, true);
        acquire(BERT, "/x", LockMode.EX, true);
        acquire(CARL, "_s_q[1]", LockMode.EX, true);
        acquire(BERT, "missing", LockMode.EX, 0, true, false);
        for (SessionId session : new SessionId[] {ANNE, BERT, CARL}) {
            apply(commands.close(session, nowMicros));
        }
        nowMicros = table.nextDeadlineMicros() + 60_000_000;
        apply(new LockCommand.Tick(nowMicros));
        assertThat(registry.getMeters())
                .filteredOn(meter ->
                        meter instanceof Gauge && !meter.getId().getName().endsWith(".histogram"))
                .hasSizeGreaterThan(30)
                .allSatisfy(
                        gauge -> assertThat(gauge.measure().iterator().next().getValue())
                                .as(gauge.getId().toString())
                                .isZero());
    }

    @Test
    void prometheusOutputContainsExpectedMetricsButNoResourceNames() {
        PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        LockTableMeters shown = metersIn(prometheus);
        AtomicInteger asked = new AtomicInteger();
        LockTableGauges frozen = new LockTableGauges(
                new Meters(prometheus),
                () -> {
                    asked.incrementAndGet();
                    return table.counts();
                },
                () -> nowMicros,
                () -> 1);
        new Meters(prometheus).gauge(LockMeters.BUILD_INFO, "1.2.3", "17").set(1);
        LockCommand command = commands.acquire(
                ANNE, nowMicros, new AcquireRequest(ResourceName.of("secret"), LockMode.EX, 0, true, true, 0));
        shown.onApplied(command, table.apply(command));
        assertThat(prometheus.scrape())
                .contains("flom_requests_total{mode=\"EX\",outcome=\"granted\",type=\"simple\"} 1.0")
                .contains("flom_holders{mode=\"EX\",type=\"simple\"} 1.0")
                .contains("flom_waiters_oldest_seconds 0.0")
                .contains("flom_wait_seconds_bucket{type=\"simple\",le=\"0.001\"}")
                .contains("flom_build_info{java=\"17\",version=\"1.2.3\"} 1")
                .doesNotContain("secret");
        assertThat(asked).as("one look at the table for all gauges of a scrape").hasValue(1);
        assertThat(frozen).isNotNull();
    }

    @Test
    void gaugesAreCorrectAfterSnapshotRestore() {
        acquire(ANNE, "a", LockMode.EX, true);
        acquire(BERT, "a", LockMode.EX, true);
        SimpleMeterRegistry after = new SimpleMeterRegistry();
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        LockTableGauges shown =
                new LockTableGauges(new Meters(after), restored::counts, () -> nowMicros, System::nanoTime);
        assertThat(shown).isNotNull();
        for (String meter : List.of("flom.holders", "flom.waiters")) {
            assertThat(after.get(meter)
                            .tags("type", "simple", "mode", "EX")
                            .gauge()
                            .value())
                    .isEqualTo(1);
        }
        assertThat(after.get("flom.resources").tag("type", "simple").gauge().value())
                .isEqualTo(1);
    }

    @Test
    void disablesFailingMeterWithoutAffectingOthers() {
        MeterRegistry failing = new FailingMeters();
        LockTableMeters shown = metersIn(failing);
        for (String name : List.of("a", "b")) {
            LockCommand command = command(ANNE, name);
            shown.onApplied(command, table.apply(command));
        }
        LockCommand busy = command(BERT, "a");
        shown.onApplied(busy, table.apply(busy));
        assertThat(failing.get("flom.meters.failed").counter().count()).isEqualTo(1);
        assertThat(failing.get("flom.requests")
                        .tags("type", "simple", "mode", "EX", "outcome", "enqueued")
                        .counter()
                        .count())
                .isEqualTo(1);
    }

    private static LockTableMeters metersIn(MeterRegistry registry) {
        Meters meters = new Meters(registry);
        return new LockTableMeters(meters);
    }

    private LockCommand command(SessionId session, String name) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0);
        return commands.acquire(session, nowMicros, request);
    }

    private void acquire(SessionId session, String resource, LockMode mode, boolean mayWait) {
        acquire(session, resource, mode, 1, mayWait, true);
    }

    private void acquire(
            SessionId session, String resource, LockMode mode, int quantity, boolean mayWait, boolean mayCreate) {
        AcquireRequest request =
                new AcquireRequest(ResourceName.of(resource), mode, quantity, mayWait, mayCreate, 1_000);
        apply(commands.acquire(session, nowMicros, request));
    }

    private void apply(LockCommand command) {
        meters.onApplied(command, table.apply(command));
    }

    private double requests(String type, String mode, String outcome) {
        return registry.get("flom.requests")
                .tags("type", type, "mode", mode, "outcome", outcome)
                .counter()
                .count();
    }

    private double waitsEnded(String type, String outcome) {
        return registry.get("flom.waits.ended")
                .tags("type", type, "outcome", outcome)
                .counter()
                .count();
    }

    private double holdsLost(String type) {
        return registry.get("flom.holds.lost").tag("type", type).counter().count();
    }

    private double gauge(String meter, String type, String mode) {
        return registry.get(meter).tags("type", type, "mode", mode).gauge().value();
    }

    private double limit(String limit) {
        return registry.get("flom.limits").tag("limit", limit).counter().count();
    }
}
