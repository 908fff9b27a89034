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
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests paths that have the maximum number of levels, one level too many, and far too many levels. */
class PathDepthTest {
    private static final SessionId A = new SessionId(0, 1);
    private static final SessionId B = new SessionId(0, 2);
    private static final SessionId C = new SessionId(0, 3);
    private static final int DEFAULT_LEVELS = 64;

    private final SessionCommands commands = new SessionCommands();

    @Test
    void grantsLockOnPathOfMaximumDepthButRefusesDeeperPath() {
        LockTable table = opened(LockLimits.INITIAL);
        assertThat(acquire(table, A, path(DEFAULT_LEVELS))).contains("granted 1.1 token 1 now");
        assertThat(acquire(table, B, path(DEFAULT_LEVELS + 1))).containsExactly("refused 2.1 PATH_TOO_DEEP now");
        assertThat(acquire(table, B, path(300_000))).containsExactly("refused 2.2 PATH_TOO_DEEP now");
        assertThat(acquire(table, B, "/other" + path(DEFAULT_LEVELS))).containsExactly("refused 2.3 PATH_TOO_DEEP now");
        assertThat(WholeTable.view(table).resources()).hasSize(1);
    }

    @Test
    void pathDepthLimitDoesNotApplyToNamesWithDots() {
        LockTable table = opened(limits(1));
        assertThat(acquire(table, A, "/a")).contains("granted 1.1 token 1 now");
        assertThat(acquire(table, A, "/a/b")).containsExactly("refused 1.2 PATH_TOO_DEEP now");
        assertThat(acquire(table, A, "a.b.c")).contains("granted 1.3 token 2 now a");
    }

    @Test
    void grantsAndReleasesLocksOnPathsOfMaximumConfigurableDepth() {
        int most = (int) TableLimit.PATH_LEVELS.max();
        LockTable table = opened(limits(most));
        acquire(table, A, "precious");
        acquire(table, A, "/a");
        for (int levels = most; levels > most - 50; levels--) {
            assertThat(acquire(table, B, path(levels)))
                    .singleElement()
                    .asString()
                    .startsWith("enqueued");
        }
        assertThat(acquire(table, C, path(most))).singleElement().asString().startsWith("enqueued");
        // The waiter for the deepest path gets its lock, which blocks all waiters for its ancestor paths.
        assertThat(texts(table.apply(commands.close(A, 0))))
                .containsExactly("released 1.1", "released 1.2", "granted 2.1 token 3 later", "ended 1 CLOSED");
        assertThat(texts(table.apply(commands.close(B, 0)))).contains("granted 3.1 token 4 later");
        table.apply(commands.close(C, 0));
        table.apply(new LockCommand.Tick(10_000_000));
        assertThat(table.isIdle()).isTrue();
        assertThat(table.bytes()).isZero();
    }

    @Test
    void keepsExistingLocksWhenPathDepthLimitIsLowered() {
        LockTable table = opened(limits(3));
        acquire(table, A, "/a/b/c");
        table.apply(new LockCommand.Configure(1, 0, limits(2), TableZone.UTC));
        assertThat(acquire(table, B, "/a/b/c")).containsExactly("refused 2.1 PATH_TOO_DEEP now");
        assertThat(acquire(table, B, "/a/b")).containsExactly("enqueued 2.2 now");
        table = WholeTable.restore(WholeTable.snapshot(table));
        assertThat(acquire(table, B, "/a/b/c")).containsExactly("refused 2.3 PATH_TOO_DEEP now");
        assertThat(texts(table.apply(commands.release(A, 0, ResourceName.of("/a/b/c"), false))))
                .containsExactly("released 1.1", "granted 2.2 token 2 later");
    }

    private static LockLimits limits(int levels) {
        return TestLimits.of(100, 100, 100, 16, 100, Long.MAX_VALUE, levels);
    }

    private static String path(int levels) {
        return "/a" + "/b".repeat(levels - 1);
    }

    private static LockTable opened(LockLimits limits) {
        LockTable table = new LockTable(limits, TableZone.UTC, 1);
        for (SessionId session : new SessionId[] {A, B, C}) {
            table.apply(SessionCommands.open(session, 0));
        }
        return table;
    }

    private List<String> acquire(LockTable table, SessionId session, String name) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), LockMode.EX, 1, true, true, 0);
        return texts(table.apply(commands.acquire(session, 0, request)));
    }

    private static List<String> texts(List<LockEffect> effects) {
        return effects.stream().map(EffectText::of).toList();
    }
}
