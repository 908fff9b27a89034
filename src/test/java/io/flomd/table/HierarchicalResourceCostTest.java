package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Checks that a command examines only a few paths for each lock that it releases or grants in a tree, regardless of the
 * number of locks and waiters. The test counts steps instead of measuring time.
 */
class HierarchicalResourceCostTest {
    private static final SessionId HOLDER = new SessionId(0, 1);
    private static final SessionId WAITER = new SessionId(0, 2);
    private static final SessionId OTHER = new SessionId(0, 3);
    private static final int MANY = 5_000;
    /**
     * The number of steps allowed per holder or waiter. It covers visiting the path, visiting its ancestors, and
     * granting the lock.
     */
    private static final long STEPS = 6;

    private final SessionCommands commands = new SessionCommands();

    @Test
    void releasesManyReadLocksOnParentPathInLinearTime() {
        LockTable table = table(16);
        for (int i = 0; i < MANY; i++) {
            acquire(table, HOLDER, "/a", LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a/" + i, LockMode.EX);
        }
        assertThat(stepsOf(table, () -> close(table, HOLDER))).isLessThan(STEPS * 2 * MANY);
        assertThat(holders(table)).isEqualTo(MANY);
    }

    @Test
    void releasingManyNestedPathsStaysFast() {
        LockTable table = table(16);
        String path = "";
        for (int level = 0; level < (int) TableLimit.PATH_LEVELS.initial() - 1; level++) {
            path += "/a";
            acquire(table, HOLDER, path, LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, path + "/" + i, LockMode.EX);
        }
        assertThat(stepsOf(table, () -> close(table, HOLDER)))
                // Allow one more step per path level, because each grant is recorded as an overtake on every ancestor
                // path, even though those paths have no waiters.
                .isLessThan((STEPS + (int) TableLimit.PATH_LEVELS.initial()) * MANY);
        assertThat(holders(table)).isEqualTo(MANY);
    }

    @Test
    void grantsLocksInLinearTimeWhenManyReadersAndWritersWaitForAPath() {
        LockTable table = table(16);
        acquire(table, HOLDER, "/a", LockMode.EX);
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a", LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, OTHER, "/a/" + i, LockMode.EX);
        }
        assertThat(stepsOf(table, () -> close(table, HOLDER))).isLessThan(STEPS * 2 * MANY);
        assertThat(holders(table)).isEqualTo(MANY);
    }

    @Test
    void staysFastWithManyWaitersOnParentPath() {
        LockTable table = table(0);
        acquire(table, HOLDER, "/a", LockMode.EX);
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a", LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, OTHER, "/a/" + i, LockMode.PR);
        }
        assertThat(stepsOf(table, () -> close(table, HOLDER))).isLessThan(STEPS * 2 * MANY);
        assertThat(holders(table)).isEqualTo(2 * MANY);
    }

    @Test
    void staysFastWithManyWaitersOnChildPaths() {
        LockTable table = table(0);
        acquire(table, HOLDER, "/a", LockMode.EX);
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a/" + i % 100, LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, OTHER, "/a", LockMode.PR);
        }
        assertThat(stepsOf(table, () -> close(table, HOLDER))).isLessThan(STEPS * 2 * MANY);
        assertThat(holders(table)).isEqualTo(2 * MANY);
    }

    @Test
    void staysFastWhenLockingPathThatHasManyLockedDescendants() {
        LockTable table = table(16);
        for (int i = 0; i < MANY; i++) {
            acquire(table, HOLDER, "/a/b/" + i, LockMode.PR);
        }
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a/b/" + i, LockMode.EX);
        }
        for (int i = 0; i < 16; i++) {
            assertThat(stepsOf(table, () -> acquire(table, OTHER, "/a/b", LockMode.PR)))
                    .isLessThan(STEPS * LockTable.MAX_OVERTAKEN_PER_GRANT);
        }
        assertThat(holders(table)).isEqualTo(MANY + 16);
    }

    @Test
    void grantsLocksInBatchesWhenManyPathsBecomeFree() {
        LockTable table = table(16);
        acquire(table, HOLDER, "/a/b", LockMode.EX);
        acquire(table, OTHER, "/a/c", LockMode.EX);
        for (int i = 0; i < MANY; i++) {
            acquire(table, WAITER, "/a/b/" + i, LockMode.PR);
            acquire(table, WAITER, "/a/c/" + i, LockMode.PR);
        }
        long most = STEPS * LockTable.MAX_SERVED_PER_COMMAND;
        long before = table.context.steps;
        close(table, OTHER);
        while (table.hasOverdueWork()) {
            assertThat(table.context.steps - before).isLessThan(most);
            before = table.context.steps;
            table.apply(new LockCommand.Tick(0));
        }
        assertThat(holders(table)).isEqualTo(MANY + 1);
    }

    @Test
    void staysFastWithManyWaitersOnUnrelatedPaths() {
        LockTable table = table(16);
        acquire(table, HOLDER, "/a/b", LockMode.EX);
        acquire(table, HOLDER, "/a/c", LockMode.PR);
        acquire(table, WAITER, "/a/c", LockMode.EX);
        for (int i = 0; i < MANY; i++) {
            SessionId session = new SessionId(0, 10 + i);
            table.apply(SessionCommands.open(session, 0));
            acquire(table, session, "/a/d/" + i, LockMode.EX);
            acquire(table, session, "/a/b", LockMode.EX);
        }
        assertThat(stepsOf(table, () -> {
                    for (int i = 0; i < 16; i++) {
                        acquire(table, OTHER, "/a/c", LockMode.PR);
                    }
                }))
                .isLessThan(STEPS * 16);
        assertThat(holders(table)).isEqualTo(MANY + 2 + 16);
    }

    private static LockTable table(int maxOvertakes) {
        LockTable table =
                new LockTable(TestLimits.of(1_000, 1_000_000, 1_000_000, maxOvertakes, 1_000), TableZone.UTC, 1);
        for (SessionId session : new SessionId[] {HOLDER, WAITER, OTHER}) {
            table.apply(SessionCommands.open(session, 0));
        }
        return table;
    }

    private void acquire(LockTable table, SessionId session, String path, LockMode mode) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(path), mode, 0, true, true, 0);
        table.apply(commands.acquire(session, 0, request));
    }

    private void close(LockTable table, SessionId session) {
        table.apply(commands.close(session, 0));
    }

    private static int holders(LockTable table) {
        return tree(table).holders.size();
    }

    private static long stepsOf(LockTable table, Runnable work) {
        long before = table.context.steps;
        work.run();
        while (table.hasOverdueWork()) {
            table.apply(new LockCommand.Tick(0));
        }
        return table.context.steps - before;
    }

    private static HierarchicalResource tree(LockTable table) {
        return (HierarchicalResource) Objects.requireNonNull(table.resources.get(ResourceName.of("/a")));
    }
}
