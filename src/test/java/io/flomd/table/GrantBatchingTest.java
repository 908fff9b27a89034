package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that one command grants only a limited number of waiting requests, and that later commands grant the remaining
 * ones in queue order.
 */
class GrantBatchingTest {
    private static final int SLICE = LockTable.MAX_SERVED_PER_COMMAND;
    private static final int MANY = 2 * SLICE + 10;
    private static final SessionId A = new SessionId(0, 1);
    private static final SessionId B = new SessionId(0, 2);
    private static final SessionId C = new SessionId(0, 3);

    private final SessionCommands commands = new SessionCommands();
    private LockTable table = new LockTable(TestLimits.of(10, 10 * SLICE, 10 * SLICE, 16, SLICE), TableZone.UTC, 1);

    @BeforeEach
    void openSessions() {
        for (SessionId session : List.of(A, B, C)) {
            table.apply(SessionCommands.open(session, 0));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "/one/path", "/many/"})
    void grantsReadersInBatchesAndInOrder(String name) {
        acquire(A, name.endsWith("/") ? "/many" : name, LockMode.EX, true);
        for (int i = 0; i < MANY; i++) {
            acquire(B, name.endsWith("/") ? name + i : name, LockMode.PR, true);
        }
        List<Long> granted = granted(table.apply(commands.close(A, 0)));
        assertThat(granted.size()).isEqualTo(SLICE);
        assertThat(table.hasOverdueWork()).isTrue();
        List<Long> next = granted(tick());
        assertThat(next.size()).isEqualTo(SLICE);
        assertThat(next.get(0)).isEqualTo(SLICE + 1);
        assertThat(granted(tick())).hasSize(10).endsWith((long) MANY);
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void reportsNoPendingWorkWhenWaitersFillExactlyOneBatch() {
        acquire(A, "x", LockMode.EX, true);
        for (int i = 0; i < SLICE; i++) {
            acquire(B, "x", LockMode.PR, true);
        }
        assertThat(granted(table.apply(commands.close(A, 0))).size()).isEqualTo(SLICE);
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void continuesGrantingLocksInBatchesAfterRestoreFromSnapshot() {
        acquire(A, "/x", LockMode.EX, true);
        for (int i = 0; i < MANY; i++) {
            acquire(B, "/x/" + i, LockMode.PR, true);
        }
        table.apply(commands.close(A, 0));
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        LockCommand unrelated = commands.acquire(C, 0, request("y", LockMode.EX, true));
        List<LockEffect> effects = table.apply(unrelated);
        assertThat(effects.size()).isEqualTo(SLICE + 2);
        assertThat(restored.apply(unrelated).equals(effects)).isTrue();
        assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
    }

    @Test
    void grantsWaitingRequestsInBatchesOnceTheirResourceIsCreated() {
        awaitCreation();
        assertThat(granted(acquire(A, "/x/own", LockMode.EX, true)).size()).isEqualTo(1 + SLICE);
        assertThat(table.hasOverdueWork()).isTrue();
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        assertThat(granted(tick()).size()).isEqualTo(SLICE);
        assertThat(granted(tick())).hasSize(10);
        assertThat(table.hasOverdueWork()).isFalse();
        for (int i = 0; i < 2; i++) {
            restored.apply(new LockCommand.Tick(0));
        }
        assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
    }

    @Test
    void canCancelWaitingRequestBetweenBatchesOfGrants() {
        awaitCreation();
        acquire(A, "/x/own", LockMode.EX, true);
        String last = "/x/" + (MANY - 1);
        List<LockEffect> effects = table.apply(commands.release(B, 0, ResourceName.of(last), false));
        // One waiter is granted in addition to the usual batch, because the release command names the waiter's
        // resource.
        assertThat(granted(effects).size()).isEqualTo(SLICE + 1);
        assertThat(effects.get(effects.size() - 1)).isInstanceOf(LockEffect.WaitEnded.class);
        assertThat(granted(tick())).hasSize(MANY - 2 * SLICE - 2);
    }

    @Test
    void removesResourceAfterAllItsWaitersHaveLeft() {
        awaitCreation();
        acquire(A, "/x/own", LockMode.EX, true);
        table.apply(commands.close(B, 0));
        table.apply(commands.close(A, 0));
        assertThat(table.apply(new LockCommand.Tick(10_000_000)))
                .containsExactly(new LockEffect.ResourceRemoved(ResourceName.of("/x")));
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void refusesWaitersInBatchesAfterMaxNumberOfTimestampsIsLowered() {
        acquire(A, "_t_%S[1]", LockMode.EX, true);
        for (int i = 0; i < MANY; i++) {
            acquire(B, "_t_%S[1]", LockMode.EX, true);
        }
        LockLimits oneElement = TestLimits.of(10, 10 * SLICE, 10 * SLICE, 16, 1);
        int refused = table.apply(new LockCommand.Configure(1, 1_000_000, oneElement, TableZone.UTC))
                .size();
        assertThat(refused).isEqualTo(SLICE);
        while (table.hasOverdueWork()) {
            int more = tick().size();
            assertThat(more).isBetween(1, SLICE);
            refused += more;
        }
        assertThat(refused).isEqualTo(MANY);
        assertThat(WholeTable.view(table).resources().get(0).waiters()).isEmpty();
    }

    private void awaitCreation() {
        for (int i = 0; i < MANY; i++) {
            acquire(B, "/x/" + i, LockMode.PR, false);
        }
    }

    private List<LockEffect> tick() {
        return table.apply(new LockCommand.Tick(0));
    }

    private List<LockEffect> acquire(SessionId session, String name, LockMode mode, boolean mayCreate) {
        return table.apply(commands.acquire(session, 0, request(name, mode, mayCreate)));
    }

    private static AcquireRequest request(String name, LockMode mode, boolean mayCreate) {
        return new AcquireRequest(ResourceName.of(name), mode, 0, true, mayCreate, 0);
    }

    /** Returns the numbers of the granted requests. */
    private static List<Long> granted(List<LockEffect> effects) {
        List<Long> granted = new ArrayList<>();
        for (LockEffect effect : effects) {
            if (effect instanceof LockEffect.Granted grant) {
                granted.add(grant.request());
            }
        }
        return granted;
    }
}
