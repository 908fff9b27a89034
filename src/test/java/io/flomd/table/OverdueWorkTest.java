package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that work beyond the limit of one command is continued by any later command, also in a restored table. */
class OverdueWorkTest {
    private static final int SLICE = LockTable.MAX_SERVED_PER_COMMAND;
    private static final int MANY = 2 * SLICE + 50;
    private static final long HOUR_MICROS = 3_600_000_000L;
    private static final LockLimits LIMITS = TestLimits.of(100, 10 * SLICE, 10 * SLICE, 16, 1);

    private final SessionCommands commands = new SessionCommands();
    private final LockTable table = new LockTable(LIMITS, TableZone.UTC, 1);
    private final List<LockEffect> effects = new ArrayList<>();
    private long lastSession;

    private SessionId session() {
        SessionId id = new SessionId(1, ++lastSession);
        apply(SessionCommands.open(id, 0));
        return id;
    }

    private void apply(LockCommand command) {
        effects.addAll(table.apply(command));
    }

    private void acquire(SessionId session, String name, LockMode mode, boolean mayCreate) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), mode, 1, true, mayCreate, 0);
        apply(commands.acquire(session, 0, request));
    }

    private void release(SessionId session, String name) {
        apply(commands.release(session, 0, ResourceName.of(name), false));
    }

    private void catchUp(long nowMicros) {
        do {
            apply(new LockCommand.Tick(nowMicros));
        } while (table.hasOverdueWork());
    }

    private long granted(String name) {
        return effects.stream()
                .filter(effect -> effect instanceof LockEffect.Granted granted
                        && granted.resource().text().startsWith(name))
                .count();
    }

    @Test
    void servesAllWaitingReadersOnceMissingResourceIsCreated() {
        for (int i = 0; i < MANY; i++) {
            acquire(session(), "config", LockMode.PR, false);
        }
        SessionId creator = session();
        acquire(creator, "config", LockMode.EX, true);
        release(creator, "config");
        catchUp(0);
        assertThat(granted("config")).isEqualTo(1 + MANY);
    }

    @Test
    void issuesNextTimestampWhenDueEvenIfManyRequestsAreWaiting() {
        apply(new LockCommand.Configure(1, 0, TestLimits.of(100, 10 * SLICE, 10 * SLICE, 0, 9), TableZone.UTC));
        for (int i = 0; i < MANY; i++) {
            acquire(session(), "_t_%Y%m%d%H[9]", LockMode.EX, false);
        }
        SessionId creator = session();
        acquire(creator, "_t_%Y%m%d%H[9]", LockMode.EX, true);
        assertThat(granted("_t_")).isEqualTo(1);
        catchUp(HOUR_MICROS);
        assertThat(granted("_t_")).isEqualTo(2);
    }

    @Test
    void blockedWaiterDoesNotDelayLockRequestsForSiblingPaths() {
        SessionId top = session();
        acquire(top, "/t", LockMode.PR, true);
        SessionId twice = session();
        acquire(twice, "/t/p", LockMode.EX, true);
        acquire(session(), "/t/p", LockMode.EX, true);
        acquire(twice, "/t/p", LockMode.EX, true);
        for (int i = 0; i < LIMITS.get(TableLimit.OVERTAKES); i++) {
            SessionId reader = session();
            acquire(reader, "/t/p", LockMode.PR, true);
            apply(commands.close(reader, 0));
        }
        for (int i = 0; i < MANY; i++) {
            acquire(session(), "/t/x" + i, LockMode.EX, true);
        }
        apply(commands.close(top, 0));
        catchUp(0);
        assertThat(granted("/t/x")).isEqualTo(MANY);
    }

    /**
     * Loses the node of all clients that were waiting for a resource to be created. No request remains, so both tables
     * must later remove the resource as unused.
     */
    @Test
    void restoringSnapshotDoesNotChangeExpiryTimeOfUnusedResource() {
        for (int i = 0; i < MANY + SLICE; i++) {
            acquire(session(), "/x/" + i, LockMode.PR, false);
        }
        acquire(session(), "/x", LockMode.EX, true);
        apply(new LockCommand.LoseNode(1, lastSession, 0));
        assertThat(WholeTable.view(table).awaitingCreation()).isEmpty();
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        for (long nowMicros : new long[] {0, 1_999_999, 2_000_000}) {
            LockCommand tick = new LockCommand.Tick(nowMicros);
            assertThat(restored.apply(tick)).isEqualTo(table.apply(tick));
            assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
            assertThat(WholeTable.view(table).resources()).hasSize(nowMicros < 2_000_000 ? 1 : 0);
        }
    }

    @Test
    void resumesIssuingTimestampsAfterTheirMaximumNumberIsRaised() {
        acquire(session(), "_t_%S[9]", LockMode.EX, true);
        apply(new LockCommand.Tick(5_000_000));
        acquire(session(), "_t_%S[9]", LockMode.EX, true);
        assertThat(granted("_t_")).isEqualTo(1);
        LockLimits more = TestLimits.of(100, 10 * SLICE, 10 * SLICE, 16, 2);
        apply(new LockCommand.Configure(1, 5_000_000, more, TableZone.UTC));
        acquire(session(), "_t_%S[9]", LockMode.EX, true);
        assertThat(granted("_t_")).isEqualTo(2);
    }
}
