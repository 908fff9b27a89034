package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import org.junit.jupiter.api.Test;

/**
 * Checks that finding self-blocked waiters takes linear rather than quadratic work in the number of sessions and
 * waiters.
 */
class SelfBlockedWaitsCostTest {
    private static final int SESSIONS = 2_000;
    private static final int WAITERS = 20_000;
    private static final long MAX_STEPS = 3L * (SESSIONS + WAITERS);
    /**
     * Few steps are enough, because the table compares a session's locks with each path that has waiters, not with each
     * individual waiter.
     */
    private static final long FEW_STEPS = 20;

    private final SessionCommands commands = new SessionCommands();
    private final LockTable table = new LockTable(TestLimits.of(10, 200_000, 20_000, 16, 10), TableZone.UTC, 1);

    @Test
    void selfDeadlockCheckStaysFastWhenManyHoldersWaitForMorePermits() {
        crowd("units[1000000]", LockMode.EX, 1, 500_000, 990_000);
    }

    @Test
    void releasesLockQuicklyWhenManyHoldersWaitForStrongerLock() {
        crowd("simple", LockMode.NL, 0, 0, 0);
    }

    /** Creates many sessions that each hold a small part of the resource and wait for nearly all of it. */
    private void crowd(String name, LockMode held, int little, int half, int nearlyAll) {
        open(SESSIONS + 2);
        for (int i = 1; i <= SESSIONS; i++) {
            acquire(i, name, held, little);
        }
        acquire(SESSIONS + 1, name, LockMode.EX, half);
        for (int i = 0; i < WAITERS; i++) {
            acquire(i % SESSIONS + 1, name, LockMode.EX, nearlyAll);
        }
        for (int i = 0; i < 16; i++) {
            acquire(SESSIONS + 2, name, held, little);
        }
        LockCommand release = commands.release(id(SESSIONS + 1), 0, ResourceName.of(name), false);
        assertThat(stepsOf(() -> table.apply(release))).isLessThan(MAX_STEPS);
    }

    @Test
    void selfDeadlockCheckStaysFastWhenManyChildPathsAreLocked() {
        open(4);
        for (int i = 0; i < WAITERS / 2; i++) {
            acquire(1, "/a/b/" + i, LockMode.NL, 0);
        }
        acquire(1, "/a/c", LockMode.EX, 0);
        acquire(2, "/a/b", LockMode.EX, 0);
        for (int i = 0; i < WAITERS / 2; i++) {
            acquire(3, "/a/b", LockMode.EX, 0);
        }
        for (int i = 0; i < 16; i++) {
            acquire(4, "/a/b/z", LockMode.NL, 0);
        }
        assertThat(stepsOf(() -> acquire(1, "/a/b/new", LockMode.EX, 0))).isLessThan(FEW_STEPS);
        assertThat(stepsOf(() -> acquire(4, "/a/d", LockMode.NL, 0))).isLessThan(FEW_STEPS);
    }

    private void open(int sessions) {
        for (int i = 1; i <= sessions; i++) {
            table.apply(SessionCommands.open(id(i), 0));
        }
    }

    private void acquire(int session, String name, LockMode mode, int quantity) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), mode, quantity, true, true, 0);
        table.apply(commands.acquire(id(session), 0, request));
    }

    private static SessionId id(int session) {
        return new SessionId(0, session);
    }

    private long stepsOf(Runnable work) {
        long before = table.context.steps;
        work.run();
        return table.context.steps - before;
    }
}
