package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.LeaseTraces;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.TestLimits;
import io.flomd.testing.Trace;
import io.flomd.testing.Traces;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The estimated size of a table stays within its limit, is equal after a restore, and returns to zero. */
class MemoryAccountTest {
    private static final SessionId A = new SessionId(0, 1);
    private static final SessionId B = new SessionId(0, 2);
    private static final SessionId C = new SessionId(0, 3);
    private static final SessionInfo WHO = new SessionInfo("tcp", "192.0.2.1:1", null, 0);
    private static final int MIXED_TRACES = 1_000;
    private static final int TRACES_PER_TYPE = 200;

    private final Occurrences seen = new Occurrences();

    @Test
    void staysWithinMemoryLimitOnRandomCommands() {
        Seeds.check(MIXED_TRACES, Traces::mixed, this::staysWithinItsLimit);
        seen.require(Refusal.TABLE_FULL, Occurrences.LATE_GRANT);
    }

    @Test
    void staysWithinMemoryLimitWhenClientsUseLeases() {
        Seeds.check(MIXED_TRACES, LeaseTraces::mixed, this::staysWithinItsLimit);
        seen.require(Refusal.TABLE_FULL, LeaseStatus.HELD);
    }

    @ParameterizedTest
    @EnumSource(ResourceType.class)
    void staysWithinMemoryLimitForEachResourceType(ResourceType type) {
        Seeds.check(TRACES_PER_TYPE, random -> Traces.of(type, random), this::staysWithinItsLimit);
        seen.require(Refusal.TABLE_FULL, Occurrences.LATE_GRANT);
    }

    /**
     * Uses a memory limit that many traces reach. The limit is derived from the trace, so that a shrunk trace still
     * fails.
     */
    private void staysWithinItsLimit(Trace trace) {
        long limit = 4_000 + trace.firstToken() * 20;
        LockTable table = new LockTable(within(limit, trace.limits()), ZoneTables.of(trace.zone()), trace.firstToken());
        for (LockCommand command : trace.commands()) {
            seen.apply(
                    table,
                    command instanceof LockCommand.Configure configure
                            ? new LockCommand.Configure(
                                    configure.version(),
                                    configure.nowMicros(),
                                    within(limit, configure.limits()),
                                    configure.zone())
                            : command);
            assertThat(table.bytes()).isBetween(0L, limit);
            if (command.nowMicros() % 4 == 0) {
                LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
                assertThat(restored.bytes()).isEqualTo(table.bytes());
                table = restored;
            }
        }
        for (LockCommand command : trace.closing()) {
            table.apply(command);
        }
        assertThat(table.bytes()).isZero();
    }

    private static LockLimits within(long limit, LockLimits limits) {
        return limits.with(TableLimit.TABLE_BYTES, limit);
    }

    /** Tests two memory limits: exactly the memory that the resource and the request need, and one byte less. */
    @ParameterizedTest
    @ValueSource(strings = {"r", "n[3]", "a.b", "/a/b/c", "_s_x[2]", "_S_x[2]", "_t_%S[1]"})
    void refusesRequestOnlyWhenItExceedsMemoryLimit(String text) {
        ResourceName name = ResourceName.of(text);
        long needed = MemoryEstimate.ofResource(name) + MemoryEstimate.ofRequest(name);
        assertThat(first(needed - 1, name, true))
                .isInstanceOfSatisfying(
                        LockEffect.Refused.class,
                        refused -> assertThat(refused.refusal()).isEqualTo(Refusal.TABLE_FULL));
        assertThat(first(needed, name, true)).isInstanceOf(LockEffect.ResourceCreated.class);
    }

    @Test
    void memoryLimitAppliesToRequestWaitingForResourceToBeCreated() {
        ResourceName name = ResourceName.of("r");
        long needed = MemoryEstimate.ofRequest(name);
        assertThat(first(needed - 1, name, false)).isInstanceOf(LockEffect.Refused.class);
        assertThat(first(needed, name, false)).isInstanceOf(LockEffect.AwaitsCreation.class);
    }

    @Test
    void fullTableStillAnswersRequestsThatNeedNoMemory() {
        LockTable table = table(
                MemoryEstimate.ofLockedResource(ResourceName.of("r")) + MemoryEstimate.ofRequest(ResourceName.of("r")));
        open(table);
        assertThat(acquire(table, A, 1, "r", true, true)).hasSize(2);
        assertThat(acquire(table, B, 1, "s", true, true))
                .first()
                .hasFieldOrPropertyWithValue("refusal", Refusal.TABLE_FULL);
        assertThat(acquire(table, B, 2, "s", false, false))
                .first()
                .hasFieldOrPropertyWithValue("refusal", Refusal.NO_SUCH_RESOURCE);
        assertThat(acquire(table, B, 3, "r", true, true)).first().isInstanceOf(LockEffect.Enqueued.class);
        assertThat(acquire(table, B, 4, "r", true, true))
                .first()
                .hasFieldOrPropertyWithValue("refusal", Refusal.TABLE_FULL);
        table.apply(new LockCommand.CloseSession(B, 5, 0));
        table.apply(new LockCommand.OpenSession(C, 0, WHO));
        assertThat(acquire(table, C, 1, "r", true, true)).first().isInstanceOf(LockEffect.Enqueued.class);
        table.apply(new LockCommand.CloseSession(A, 2, 0));
        table.apply(new LockCommand.CloseSession(C, 2, 0));
        assertThat(table.bytes()).isPositive();
        table.apply(new LockCommand.Tick(2_000_000));
        assertThat(table.bytes()).isZero();
    }

    @Test
    void countsMemoryForEveryStringInRequest() {
        long none = bytes(null, null, null);
        assertThat(List.of(bytes("text", null, null), bytes(null, "text", null), bytes(null, null, "text")))
                .allMatch(one -> one > none);
    }

    private static long bytes(@Nullable String group, @Nullable String element, @Nullable String reason) {
        return MemoryEstimate.ofOptions(new AcquireOptions(1, group, element, reason, false));
    }

    private static LockEffect first(long limit, ResourceName name, boolean mayCreate) {
        LockTable table = table(limit);
        open(table);
        return acquire(table, A, 1, name.text(), mayCreate, true).get(0);
    }

    private static LockTable table(long limit) {
        return new LockTable(TestLimits.of(10, 10, 10, 16, 10, limit), TableZone.UTC, 1);
    }

    private static void open(LockTable table) {
        table.apply(new LockCommand.OpenSession(A, 0, WHO));
        table.apply(new LockCommand.OpenSession(B, 0, WHO));
    }

    private static List<LockEffect> acquire(
            LockTable table, SessionId session, long number, String name, boolean mayCreate, boolean mayWait) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 1, mayWait, mayCreate, 0);
        return table.apply(new LockCommand.Acquire(session, number, 0, request));
    }
}
