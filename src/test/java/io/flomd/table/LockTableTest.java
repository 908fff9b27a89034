package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SessionCommands;
import io.flomd.testing.TestLimits;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the effects that commands have on each type of resource. */
class LockTableTest {
    private static final SessionId A = new SessionId(0, 1);
    private static final SessionId B = new SessionId(0, 2);
    private static final SessionId C = new SessionId(0, 3);

    private final LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
    private final SessionCommands commands = new SessionCommands();
    private final long now = 1_000_000_000L;

    @Test
    void grantsFreeResourceImmediatelyAndQueuesSecondRequest() {
        open(A, B);
        assertThat(acquire(A, "r", LockMode.EX)).containsExactly("created r", "granted 1.1 token 1 now");
        assertThat(acquire(B, "r", LockMode.EX)).containsExactly("enqueued 2.1 now");
        assertThat(release(A, "r")).containsExactly("released 1.1", "granted 2.1 token 2 later");
    }

    @Test
    void reportsWhetherResourceHasWaiters() {
        open(A, B);
        for (String name : List.of("r", "/r/x")) {
            acquire(A, name, LockMode.EX);
            assertThat(table.isAwaited(ResourceName.of(name))).as(name).isFalse();
            acquire(B, name, LockMode.EX);
            assertThat(table.isAwaited(ResourceName.of(name))).as(name).isTrue();
        }
        assertThat(table.isAwaited(ResourceName.of("other"))).isFalse();
    }

    @Test
    void releasesLocksBeforeReportingThatSessionHasEnded() {
        open(A, B);
        acquire(A, "r", LockMode.PR);
        acquire(A, "r", LockMode.PR);
        acquire(B, "r", LockMode.EX);
        assertThat(close(A))
                .containsExactly("released 1.1", "released 1.2", "granted 2.1 token 3 later", "ended 1 CLOSED");
    }

    @Test
    void cancelsWaitingRequestsForChildPathsWhenTheirSessionCloses() {
        open(A, B, C);
        acquire(A, "/t", LockMode.EX);
        acquire(B, "/t/x/1", LockMode.PR);
        acquire(B, "/t/x/2", LockMode.PR);
        acquire(C, "/t/y", LockMode.PR);
        close(B);
        assertThat(release(A, "/t")).containsExactly("released 1.1", "granted 3.1 token 2 later");
    }

    @Test
    void refusesRequestThatIsBlockedByItsOwnSession() {
        open(A);
        acquire(A, "r", LockMode.EX);
        assertThat(acquire(A, "r", LockMode.EX)).containsExactly("refused 1.2 WAITS_FOR_ITSELF now");
    }

    @Test
    void refusesRequestThatWouldDeadlockWithEarlierWaiter() {
        for (String name : List.of("r", "/r/x")) {
            LockTable strict = new LockTable(TestLimits.of(10, 10, 10, 0, 10), TableZone.UTC, 1);
            SessionCommands session = new SessionCommands();
            strict.apply(SessionCommands.open(A, now));
            strict.apply(SessionCommands.open(B, now));
            strict.apply(session.acquire(A, now, request(name, LockMode.PR)));
            strict.apply(session.acquire(B, now, request(name, LockMode.EX)));
            assertThat(strict.apply(session.acquire(A, now, request(name, LockMode.PR))))
                    .as(name)
                    .singleElement()
                    .isInstanceOfSatisfying(
                            LockEffect.Refused.class,
                            refused -> assertThat(refused.refusal()).isEqualTo(Refusal.WAITS_FOR_ITSELF));
        }
    }

    private static AcquireRequest request(String name, LockMode mode) {
        return new AcquireRequest(ResourceName.of(name), mode, 1, true, true, 0);
    }

    @Test
    void grantsEachClientTheNextFreeElementOfResourceSet() {
        open(A, B, C);
        assertThat(acquire(A, "a.b", LockMode.NL)).contains("granted 1.1 token 1 now a");
        assertThat(acquire(B, "a.b", LockMode.NL)).contains("granted 2.1 token 2 now b");
        assertThat(acquire(C, "a.b", LockMode.NL)).contains("enqueued 3.1 now");
        assertThat(release(B, "a.b")).containsExactly("released 2.1", "granted 3.1 token 3 later b");
    }

    @Test
    void blocksOnlyAncestorsAndDescendantsOfLockedPath() {
        open(A, B, C);
        acquire(A, "/a/b", LockMode.EX);
        assertThat(acquire(B, "/a", LockMode.EX)).containsExactly("enqueued 2.1 now");
        assertThat(acquire(C, "/a/b/c", LockMode.EX)).containsExactly("enqueued 3.1 now");
        assertThat(acquire(C, "/a/c", LockMode.EX)).containsExactly("granted 3.2 token 2 now");
        assertThat(release(A, "/a/b")).containsExactly("released 1.1", "granted 3.1 token 3 later");
    }

    @Test
    void limitsHowManyReadersMayOvertakeWaitingWriter() {
        open(A, B, C);
        acquire(A, "r", LockMode.PR);
        acquire(B, "r", LockMode.EX);
        for (int i = 0; i < LockLimits.INITIAL.get(TableLimit.OVERTAKES); i++) {
            assertThat(acquire(C, "r", LockMode.PR)).singleElement().asString().startsWith("granted");
        }
        SessionId late = new SessionId(0, 4);
        open(late);
        assertThat(acquire(late, "r", LockMode.PR)).singleElement().asString().startsWith("enqueued");
    }

    @Test
    void startsCountingHowOftenWaiterIsOvertakenOnlyOnceLimitIsSet() {
        open(A, B, C);
        configure(1, -1);
        acquire(A, "r", LockMode.PR);
        acquire(B, "r", LockMode.EX);
        acquire(C, "r", LockMode.PR);
        configure(2, 1);
        assertThat(acquire(C, "r", LockMode.PR)).containsExactly("granted 3.2 token 3 now");
        SessionId late = new SessionId(0, 4);
        open(late);
        assertThat(acquire(late, "r", LockMode.PR)).containsExactly("enqueued 4.1 now");
    }

    @Test
    void snapshotOfRestoredTableEqualsOriginalSnapshot() {
        open(A, B, C);
        acquire(A, "/a/b", LockMode.EX);
        acquire(B, "/a", LockMode.EX);
        acquire(C, "_S_s[2]", LockMode.EX);
        acquire(C, "x.y", LockMode.EX);
        acquire(A, "_t_%S[1]", LockMode.EX);
        acquire(B, "_t_%S[1]", LockMode.EX);
        byte[] snapshot = WholeTable.snapshot(table);
        assertThat(WholeTable.snapshot(WholeTable.restore(snapshot))).isEqualTo(snapshot);
    }

    @Test
    void detectsChangeOfLockTableLimitsOrTimeZone() {
        configure(1, 5);
        LockLimits limits = TestLimits.of(10, 10, 10, 5, 10);
        assertThat(table.hasSettings(limits, TableZone.UTC)).isTrue();
        assertThat(table.hasSettings(LockLimits.INITIAL, TableZone.UTC)).isFalse();
        assertThat(table.hasSettings(limits, ZoneTables.of(ZoneId.of("Europe/Rome"))))
                .isFalse();
    }

    private void open(SessionId... sessions) {
        for (SessionId session : sessions) {
            table.apply(SessionCommands.open(session, now));
        }
    }

    private List<String> acquire(SessionId session, String name, LockMode mode) {
        AcquireRequest request = new AcquireRequest(ResourceName.of(name), mode, 1, true, true, 0);
        return texts(table.apply(commands.acquire(session, now, request)));
    }

    private void configure(long version, int maxOvertakes) {
        LockLimits limits = TestLimits.of(10, 10, 10, maxOvertakes, 10);
        table.apply(new LockCommand.Configure(version, now, limits, TableZone.UTC));
    }

    private List<String> release(SessionId session, String name) {
        return texts(table.apply(commands.release(session, now, ResourceName.of(name), false)));
    }

    private List<String> close(SessionId session) {
        return texts(table.apply(commands.close(session, now)));
    }

    private static List<String> texts(List<LockEffect> effects) {
        return effects.stream().map(EffectText::of).toList();
    }
}
