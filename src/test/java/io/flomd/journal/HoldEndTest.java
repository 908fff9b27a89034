package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineObserver;
import io.flomd.engine.EngineObservers;
import io.flomd.engine.HoldEnd;
import io.flomd.observability.LockTableMeters;
import io.flomd.observability.Meters;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.table.model.TableLimit;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.timestamp.TableZone;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class HoldEndTest {
    private static final ResourceName NAME = ResourceName.of("a");
    private static final ResourceName BUSY = ResourceName.of("b");
    private static final SessionId CONNECTION = new SessionId(1, 1);
    private static final LeaseKey LEASE = new LeaseKey(1, 2);
    private static final SessionInfo CLIENT = new SessionInfo("tcp", "192.0.2.1:1", null, null, "backup", 0);
    private static final long TTL = 1_000;

    private final LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 1), TableZone.UTC, 1);
    private final EffectRingBuffer buffer = new EffectRingBuffer();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Journal journal = new Journal(buffer, () -> 0, table::counts, 100, 0, limit -> {});
    private final EngineObserver observers =
            EngineObservers.of(List.of(buffer, new LockTableMeters(new Meters(registry))));

    private static AcquireRequest request(ResourceName name) {
        return new AcquireRequest(name, LockMode.EX, 0, true, true, 0);
    }

    private void apply(LockCommand... commands) {
        for (LockCommand command : commands) {
            observers.onApplied(command, table.apply(command));
        }
    }

    private static LockCommand leased(AcquireRequest request, LockTimes times) {
        return new LeaseCommand.Acquire(LEASE, 1, 0, request, times);
    }

    private void provoke(HoldEnd end) {
        apply(new LockCommand.OpenSession(CONNECTION, 0, CLIENT), new LeaseCommand.Open(LEASE, 0, CLIENT, TTL));
        LockCommand acquire = new LockCommand.Acquire(CONNECTION, 1, 0, request(NAME));
        switch (end) {
            case RELEASED -> apply(leased(request(NAME), LockTimes.NONE), new LeaseCommand.End(LEASE, 0));
            case DISCONNECTED -> apply(acquire, new LockCommand.CloseSession(CONNECTION, 2, 0));
            case NODE_LOST ->
                apply(acquire, new LockCommand.LoseSessions(1, 1, 1, 0), new LockCommand.LoseNode(1, 1, 0));
            case REVOKED -> apply(acquire, new LockCommand.RevokeSession(CONNECTION, 0, "it hangs"));
            case EXPIRED -> apply(leased(request(NAME), new LockTimes(0, 10, 0)), new LockCommand.Tick(0, 10, true));
            case NOT_RENEWED ->
                apply(leased(request(NAME), new LockTimes(0, 0, 2 * TTL)), new LockCommand.Tick(0, TTL, true));
            case CRASHED ->
                apply(
                        leased(request(NAME), LockTimes.NONE),
                        new LeaseCommand.Attach(LEASE, 1, 0),
                        new LeaseCommand.Abandon(LEASE, 1, 0, 10),
                        new LockCommand.Tick(0, 10, true));
            case UNUSED -> {
                Compound both = new Compound(
                        List.of(
                                request(NAME).parts().get(0),
                                request(BUSY).parts().get(0)),
                        List.of(),
                        false);
                apply(
                        new LockCommand.Acquire(CONNECTION, 1, 0, request(BUSY)),
                        leased(
                                new AcquireRequest(
                                        NAME,
                                        LockMode.EX,
                                        0,
                                        true,
                                        true,
                                        0,
                                        null,
                                        new AcquireOptions(1, null, null, null, false),
                                        both),
                                new LockTimes(10, 0, 0)),
                        new LockCommand.Tick(0, 10, true));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "RELEASED,",
        "UNUSED,",
        "CRASHED, crashed",
        "DISCONNECTED, disconnected",
        "NODE_LOST, node-lost",
        "REVOKED, revoked",
        "EXPIRED, expired",
        "NOT_RENEWED, not-renewed"
    })
    void eventsTimelineMetersAndLogAgreeOnWhyHoldEnded(HoldEnd end, String loss, CapturedOutput output) {
        provoke(end);

        assertThat(journal.eventsFrom(0, 100).stream()
                        .map(event -> event instanceof JournalEvent.OfTable effect ? effect.end() : null)
                        .filter(Objects::nonNull))
                .containsExactly(end);
        assertThat(journal.timeline(NAME, 100).spans())
                .filteredOn(span -> span.kind() == Span.Kind.HOLD)
                .extracting(span -> span.end().name())
                .containsExactly(end.name());
        assertThat(registry.get("flom.holds.lost")
                        .tag("type", "simple")
                        .counter()
                        .count())
                .isEqualTo(loss == null ? 0 : 1);
        String line = "192.0.2.1:1 (backup) lost its lock on a: ";
        if (loss == null) {
            assertThat(output).doesNotContain(line);
        } else {
            await().untilAsserted(() -> assertThat(output).contains(line + loss));
        }
    }

    @ParameterizedTest
    @CsvSource({"DISCONNECTED, false", "DISCONNECTED, true", "REVOKED, false", "REVOKED, true"})
    void lossOfAStoppingLockCountsOnceWithItsCause(HoldEnd end, boolean isFreedByOperator) {
        apply(
                new LockCommand.OpenSession(CONNECTION, 0, CLIENT),
                new LockCommand.StateStopTime(CONNECTION, 0, new StopTime(TTL, true)));
        provoke(end);
        assertThat(table.stoppingLocks()).isOne();
        SessionId keeper = table.view(ViewQuery.all(2)).stopping().iterator().next();

        apply(
                isFreedByOperator
                        ? new LockCommand.RevokeSession(keeper, 0, "dead", true)
                        : new LockCommand.Tick(0, TTL, true));

        assertThat(table.stoppingLocks()).isZero();
        assertThat(journal.eventsFrom(0, 100).stream()
                        .map(event -> event instanceof JournalEvent.OfTable effect ? effect.end() : null)
                        .filter(Objects::nonNull))
                .containsExactly(end);
        assertThat(journal.timeline(NAME, 100).spans())
                .extracting(Span::kind)
                .containsExactlyInAnyOrder(Span.Kind.HOLD, Span.Kind.STOPPING);
        assertThat(registry.get("flom.holds.lost")
                        .tag("type", "simple")
                        .counter()
                        .count())
                .isOne();
        assertThat(registry.get("flom.hold").tag("type", "simple").timer().count())
                .isOne();
    }
}
