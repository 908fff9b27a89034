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
import io.flomd.testing.Occurrences;
import io.flomd.testing.ReferenceLockTable;
import io.flomd.testing.Seeds;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A grant on an ancestor path overtakes the waiters below it, but is counted for only a limited number of them. Tests
 * which waiters are chosen when there are more than that.
 */
class PathLockFairnessTest {
    private static final int LIMIT = LockTable.MAX_OVERTAKEN_PER_GRANT;
    private static final LockLimits ONE_OVERTAKING = TestLimits.of(1_000, 10_000, 10_000, 1, 1);
    private static final SessionId HOLDER = new SessionId(0, 1);
    private static final SessionId WAITER = new SessionId(0, 2);
    private static final SessionId OTHER = new SessionId(0, 3);

    private final SessionCommands commands = new SessionCommands();
    private final Occurrences seen = new Occurrences();

    @Test
    void waitersFarBackInLongQueueAreNotProtectedFromOvertaking() {
        LockTable table = crowd(LockTable.NEWEST_LEVEL);
        assertThat(isGranted(table, "/a/" + (LIMIT - 1))).isFalse();
        assertThat(isGranted(table, "/a/" + LIMIT)).isTrue();
    }

    @Test
    void letsNoRequestOvertakeAWaiterUntilClusterIsUpgraded() {
        LockTable table = crowd(2);
        assertThat(isGranted(table, "/a/" + (LIMIT - 1))).isFalse();
        assertThat(isGranted(table, "/a/" + LIMIT)).isFalse();
    }

    @Test
    void matchesReferenceModelWhenManyPathsHaveWaiters() {
        Seeds.checkEach(1, random -> {
            SessionCommands given = new SessionCommands();
            LockTable table = new LockTable(ONE_OVERTAKING, TableZone.UTC, 1);
            ReferenceLockTable reference = new ReferenceLockTable(ONE_OVERTAKING, ZoneOffset.UTC, 1);
            for (SessionId session : List.of(HOLDER, WAITER, OTHER)) {
                applyToBoth(SessionCommands.open(session, 0), table, reference);
            }
            for (int i = 0; i < LIMIT; i++) {
                String path = path(random);
                applyToBoth(given.acquire(HOLDER, 0, request(path, LockMode.PR, false)), table, reference);
                applyToBoth(given.acquire(WAITER, 0, request(path, LockMode.EX, true)), table, reference);
            }
            for (int i = 0; i < LIMIT; i++) {
                String path = random.nextInt(10) == 0 ? "/a" : path(random);
                LockMode mode = random.nextBoolean() ? LockMode.PR : LockMode.CR;
                applyToBoth(given.acquire(OTHER, 0, request(path, mode, false)), table, reference);
                applyToBoth(
                        given.release(random.nextBoolean() ? HOLDER : WAITER, 0, ResourceName.of(path(random)), false),
                        table,
                        reference);
            }
        });
        seen.require(Occurrences.LATE_GRANT, LockEffect.Refused.class);
    }

    private static String path(Random random) {
        return "/a/" + random.nextInt(40) + "/" + random.nextInt(10);
    }

    private void applyToBoth(LockCommand command, LockTable table, ReferenceLockTable reference) {
        assertThat(seen.apply(table, command)).isEqualTo(reference.apply(command));
    }

    /**
     * Returns a table that has one waiter more than {@code LIMIT}, each on its own path, and in which a lock on their
     * common ancestor has just been granted.
     */
    private LockTable crowd(int level) {
        LockTable table = new LockTable(level, ONE_OVERTAKING, TableZone.UTC, 1);
        for (SessionId session : List.of(HOLDER, WAITER, OTHER)) {
            table.apply(SessionCommands.open(session, 0));
        }
        for (int i = 0; i <= LIMIT; i++) {
            table.apply(commands.acquire(HOLDER, 0, request("/a/" + i, LockMode.PR, false)));
            table.apply(commands.acquire(WAITER, 0, request("/a/" + i, LockMode.EX, true)));
        }
        assertThat(isGranted(table, "/a")).isTrue();
        return table;
    }

    private boolean isGranted(LockTable table, String path) {
        return table.apply(commands.acquire(OTHER, 0, request(path, LockMode.PR, false)))
                        .get(0)
                instanceof LockEffect.Granted;
    }

    private static AcquireRequest request(String path, LockMode mode, boolean mayWait) {
        return new AcquireRequest(ResourceName.of(path), mode, 0, mayWait, true, 0);
    }
}
