package io.flomd.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.EndedRequests.SkippedNumbers;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.TableLimit;
import io.flomd.table.timestamp.TableZone;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests leases and their deadlines. */
class LeasesTest {
    private static final long SECOND = 1_000_000;
    private static final LeaseKey ANNA = new LeaseKey(1L << 5, 1);
    private static final LeaseKey BEN = new LeaseKey(2L << 5, 2);
    private static final SessionInfo CLIENT = new SessionInfo("http", "192.0.2.1:4711", null, 0);

    private final LockTable table = new LockTable(LockLimits.INITIAL.with(TableLimit.LEASES, 10), TableZone.UTC, 1);

    @Test
    void doesNotGrantAnotherLockWhenClientReusesRequestNumber() {
        open(ANNA, 30);
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE))
                .containsExactly("created a", "granted 2.1 token 1 now", "stands 1 HELD token 1");
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).containsExactly("stands 1 HELD token 1");
        assertThat(acquire(ANNA, 1, "b", LockTimes.NONE)).containsExactly("stands 1 OTHER_REQUEST token 1");
        assertThat(release(ANNA, 1)).containsExactly("released 2.1", "stands 1 RELEASED");
        assertThat(release(ANNA, 1)).containsExactly("stands 1 RELEASED");
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).containsExactly("stands 1 RELEASED");
        assertThat(acquire(ANNA, 2, "a", LockTimes.NONE)).contains("stands 2 HELD token 2");
    }

    @Test
    void rejectsDifferentRequestThatReusesARequestNumber() {
        open(ANNA, 30);
        assertThat(acquireElement(ANNA, 1, "r")).contains("stands 1 HELD token 1");
        assertThat(acquireElement(ANNA, 1, "g")).containsExactly("stands 1 OTHER_REQUEST token 1");
        assertThat(acquireElement(ANNA, 1, "r")).containsExactly("stands 1 HELD token 1");
    }

    @Test
    void doesNotGrantLockWhenReleaseMessageArrivesBeforeTheRequest() {
        open(ANNA, 30);
        assertThat(release(ANNA, 7)).containsExactly("stands 7 RELEASED");
        assertThat(acquire(ANNA, 7, "a", LockTimes.NONE)).containsExactly("stands 7 RELEASED");
    }

    @Test
    void leaseExpiresWithoutRenewal() {
        open(ANNA, 30);
        open(BEN, 60);
        acquire(ANNA, 1, "a", LockTimes.NONE);
        assertThat(acquire(BEN, 1, "a", LockTimes.NONE)).containsExactly("enqueued 3.1 now", "stands 1 WAITING");
        assertThat(pass(20)).isEmpty();
        renew(ANNA);
        assertThat(pass(49)).isEmpty();
        assertThat(pass(50)).containsExactly("released 2.1", "granted 3.1 token 2 later", "ended 2 EXPIRED");
        assertThat(renew(ANNA)).containsExactly("stands 0 LEASE_OVER");
        assertThat(open(ANNA, 30)).containsExactly("stands 0 LEASE_OVER");
        assertThat(acquire(ANNA, 2, "a", LockTimes.NONE)).containsExactly("stands 2 LEASE_OVER");
        pass(50 + 3601);
        assertThat(acquire(ANNA, 2, "a", LockTimes.NONE)).containsExactly("stands 2 NO_LEASE");
    }

    @Test
    void enforcesWaitTimeoutAndMaximumHoldTime() {
        open(ANNA, 3600);
        open(BEN, 3600);
        acquire(ANNA, 1, "a", new LockTimes(0, 10 * SECOND, 0));
        assertThat(acquire(BEN, 1, "a", new LockTimes(5 * SECOND, 0, 0))).contains("stands 1 WAITING for 5000000");
        acquire(BEN, 2, "a", new LockTimes(0, 10 * SECOND, 0));
        assertThat(pass(5)).containsExactly("refused 3.1 TIMED_OUT later");
        assertThat(acquire(BEN, 1, "a", LockTimes.NONE)).containsExactly("stands 1 REFUSED TIMED_OUT");
        assertThat(pass(10)).containsExactly("expired 1 a", "released 2.1", "granted 3.2 token 2 later");
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).containsExactly("stands 1 EXPIRED");
        assertThat(acquire(BEN, 2, "a", new LockTimes(0, 15 * SECOND, 0)))
                .containsExactly("stands 2 HELD token 2 for 15000000");
        assertThat(acquire(BEN, 2, "a", new LockTimes(0, 1 * SECOND, 0)))
                .containsExactly("stands 2 HELD token 2 for 15000000");
        assertThat(pass(24)).isEmpty();
        assertThat(pass(25)).containsExactly("expired 2 a", "released 3.2");
    }

    @Test
    void keepsLockUntilKeepTimeHasPassed() {
        open(ANNA, 30);
        open(BEN, 3600);
        LockTimes kept = new LockTimes(0, 0, 60 * SECOND);
        acquire(ANNA, 1, "a", kept);
        assertThat(release(ANNA, 1)).containsExactly("kept 1 a for 60000000", "stands 1 KEPT for 60000000");
        acquire(ANNA, 2, "/b/c", kept);
        assertThat(acquire(ANNA, 3, "a", LockTimes.NONE)).containsExactly("enqueued 2.3 now", "stands 3 WAITING");
        assertThat(acquire(BEN, 1, "/b", kept)).containsExactly("enqueued 3.1 now", "stands 1 WAITING");
        assertThat(pass(40)).containsExactly("kept 2 /b/c for 20000000", "wait ended 2.3", "ended 2 EXPIRED");
        assertThat(pass(60))
                .containsExactly(
                        "released 1.1",
                        "ended 1 KEPT_LONG_ENOUGH",
                        "released 2.2",
                        "granted 3.1 token 3 later",
                        "ended 2 KEPT_LONG_ENOUGH");
    }

    @Test
    void leaseForgetsOldestCompletedRequestsFirstWhenItsHistoryIsFull() {
        open(ANNA, 30);
        acquire(ANNA, 1, "a", LockTimes.NONE);
        for (int other = 2; other <= 100; other++) {
            release(ANNA, other);
        }
        assertThat(acquire(ANNA, 2, "b", LockTimes.NONE)).containsExactly("stands 2 FORGOTTEN");
        assertThat(release(ANNA, 1)).containsExactly("released 2.1", "stands 1 RELEASED");
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).containsExactly("stands 1 RELEASED");
    }

    @Test
    void doesNotGrantRequestAgainAfterItsLockWasReleased() {
        open(ANNA, 30);
        releaseAll(2, 100);
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).contains("stands 1 HELD token 1");
        release(ANNA, 1);
        releaseAll(101, 200);
        assertThat(acquire(ANNA, 1, "a", LockTimes.NONE)).containsExactly("stands 1 FORGOTTEN");
        assertThat(acquire(ANNA, 2, "a", LockTimes.NONE)).containsExactly("stands 2 FORGOTTEN");
        assertThat(release(ANNA, 2)).containsExactly("stands 2 FORGOTTEN");
    }

    @Test
    void acceptsOutOfOrderRequestUnlessItsNumberWasAlreadyUsed() {
        open(ANNA, 30);
        acquire(ANNA, 3, "a", LockTimes.NONE);
        release(ANNA, 9);
        releaseAll(5, 8);
        releaseAll(10, 80);
        release(ANNA, 3);
        releaseAll(81, 200);
        for (long number : new long[] {3, 5, 8, 9, 10}) {
            assertThat(acquire(ANNA, number, "a", LockTimes.NONE)).containsExactly("stands " + number + " FORGOTTEN");
        }
        for (long number : new long[] {1, 2, 4}) {
            assertThat(acquire(ANNA, number, "a" + number, LockTimes.NONE))
                    .anyMatch(effect -> effect.startsWith("stands " + number + " HELD"));
        }
    }

    @Test
    void forgetsOldestSkippedRequestNumbersWhenClientSkipsTooMany() {
        open(ANNA, 30);
        // Use only even request numbers, so that each odd number is recorded as skipped.
        for (int even = 2; even <= 2 * (SkippedNumbers.MAX_RANGES + 1); even += 2) {
            release(ANNA, even);
        }
        releaseAll(1_000, 1_000 + EndedRequests.REMEMBERED - 2);
        assertThat(table.leases.bytes() - MemoryEstimate.ofLease())
                .isEqualTo(MemoryEstimate.SKIPPED_NUMBERS * SkippedNumbers.MAX_RANGES);
        byte[] snapshot = WholeTable.snapshot(table);
        assertThat(WholeTable.snapshot(WholeTable.restore(snapshot))).isEqualTo(snapshot);
        assertThat(WholeTable.restore(snapshot).bytes()).isEqualTo(table.bytes());
        release(ANNA, 2_000);
        assertThat(release(ANNA, 1)).containsExactly("stands 1 FORGOTTEN");
        assertThat(release(ANNA, 3)).containsExactly("stands 3 RELEASED");
        table.apply(new LeaseCommand.End(ANNA, 0));
        assertThat(table.leases.bytes()).isEqualTo(MemoryEstimate.ofLeases(0, 0, 0, 1));
    }

    /**
     * The table starts at the level of the previous release. After the level is raised, the table remembers the request
     * numbers that are skipped from then on.
     */
    @Test
    void remembersRequestNumbersSkippedByClientOnlyAtNewerTableLevel() {
        LockTable risen = new LockTable(2, table.state.limits, TableZone.UTC, 1);
        risen.apply(new LeaseCommand.Open(ANNA, 0, CLIENT, 30 * SECOND));
        for (int number = 10; number < 10 + EndedRequests.REMEMBERED + 1; number++) {
            risen.apply(new LeaseCommand.Release(ANNA, number, 0, false));
        }
        assertThat(status(risen, 9)).isEqualTo(LeaseStatus.FORGOTTEN);
        LockTable restored = WholeTable.restore(WholeTable.snapshot(risen));
        for (LockTable each : List.of(risen, restored)) {
            each.apply(new LockCommand.RaiseLevel(3, 0));
            assertThat(status(each, 9)).isEqualTo(LeaseStatus.FORGOTTEN);
            for (int number = 200; number < 200 + 2 * EndedRequests.REMEMBERED; number++) {
                each.apply(new LeaseCommand.Release(ANNA, number, 0, false));
            }
            assertThat(status(each, 9)).isEqualTo(LeaseStatus.FORGOTTEN);
            assertThat(status(each, 11)).isEqualTo(LeaseStatus.FORGOTTEN);
            assertThat(status(each, 199)).isEqualTo(LeaseStatus.RELEASED);
        }
        assertThat(WholeTable.snapshot(risen)).isEqualTo(WholeTable.snapshot(restored));
    }

    private static LeaseStatus status(LockTable table, long number) {
        List<LockEffect> effects = table.apply(new LeaseCommand.Release(ANNA, number, 0, false));
        return ((LockEffect.LeaseReply) effects.get(effects.size() - 1)).status();
    }

    private void releaseAll(int first, int last) {
        for (int number = first; number <= last; number++) {
            release(ANNA, number);
        }
    }

    @Test
    void extendsMaximumHoldTimeWhenMinimumIsRaisedAboveIt() {
        open(ANNA, 3600);
        acquire(ANNA, 1, "a", new LockTimes(0, 10 * SECOND, 0));
        assertThat(acquire(ANNA, 1, "a", new LockTimes(0, 0, 60 * SECOND)))
                .containsExactly("stands 1 HELD token 1 for 60000000");
        assertThat(pass(59)).isEmpty();
        assertThat(pass(60)).containsExactly("expired 1 a", "released 2.1");
    }

    @Test
    void holdTimeBeginsWhenLockIsGranted() {
        open(ANNA, 3600);
        acquire(ANNA, 1, "_t_%S[1]", LockTimes.NONE);
        release(ANNA, 1);
        assertThat(acquire(ANNA, 2, "_t_%S[1]", new LockTimes(0, 10 * SECOND, 0)))
                .contains("stands 2 WAITING");
        assertThat(apply(new LockCommand.Tick(SECOND, 20 * SECOND, true)))
                .containsExactly("granted 2.2 token 2 later 01");
    }

    @Test
    void operatorCanRevokeLockDuringItsKeepTime() {
        open(ANNA, 30);
        acquire(ANNA, 1, "a", new LockTimes(0, 0, 60 * SECOND));
        release(ANNA, 1);
        assertThat(acquire(ANNA, 2, "a", LockTimes.NONE)).contains("stands 2 WAITING");
        SessionId keeper = new SessionId(SessionId.KEPT, 1);
        assertThat(apply(new LockCommand.RevokeLock(keeper, ResourceName.of("a"), 1, 0, "needed")))
                .containsExactly(
                        "revoked 1.1 needed", "released 1.1", "granted 2.2 token 2 later", "ended 1 REVOKED needed");
    }

    /**
     * If leases that may not expire yet counted as overdue work, a new leader would send ticks in a busy loop until it
     * is allowed to expire them.
     */
    @Test
    void leasesDoNotCountAsOverdueWhileExpiryIsSuspended() {
        open(ANNA, 30);
        open(BEN, 30);
        for (int number = 1; number <= LockTable.MAX_DEADLINES_PER_COMMAND; number++) {
            acquire(ANNA, number, "a" + number, LockTimes.NONE);
        }
        apply(new LockCommand.Tick(0, 30 * SECOND, false));
        assertThat(table.hasOverdueWork()).isFalse();
        assertThat(pass(30)).contains("ended 2 EXPIRED");
        assertThat(table.hasOverdueWork()).isTrue();
        assertThat(pass(30)).containsExactly("ended 3 EXPIRED");
        assertThat(table.hasOverdueWork()).isFalse();
    }

    @Test
    void withdrawsOnlyTheNamedWaitersAndDoesNotRenewTheLease() {
        open(ANNA, 30);
        for (int number = 1; number <= 3; number++) {
            acquire(ANNA, number, "a", LockTimes.NONE);
        }
        pass(20);

        apply(new LeaseCommand.Withdraw(ANNA, 0, List.of(9L, 2L, 1L)));

        assertThat(table.waitingRequests(ANNA)).containsExactly(3L);
        assertThat(table.lease(ANNA, 1).status()).isEqualTo(LeaseStatus.HELD);
        assertThat(pass(29)).isEmpty();
        assertThat(pass(30)).contains("ended 2 EXPIRED");
    }

    @Test
    void limitsTheRequestsOfOneWithdrawal() {
        int most = LeaseCommand.Withdraw.MAX_NUMBERS;
        assertThat(apply(new LeaseCommand.Withdraw(ANNA, 0, Collections.nCopies(most, 1L))))
                .containsExactly("stands 0 NO_LEASE");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LeaseCommand.Withdraw(ANNA, 0, Collections.nCopies(most + 1, 1L)));
    }

    private List<String> open(LeaseKey key, long seconds) {
        return apply(new LeaseCommand.Open(key, 0, CLIENT, seconds * SECOND));
    }

    private List<String> renew(LeaseKey key) {
        return apply(new LeaseCommand.Renew(key, 0));
    }

    private List<String> acquire(LeaseKey key, long number, String name, LockTimes times) {
        AcquireRequest asked = new AcquireRequest(ResourceName.of(name), LockMode.EX, 1, true, true, 0);
        return apply(new LeaseCommand.Acquire(key, number, 0, asked, times));
    }

    private List<String> acquireElement(LeaseKey key, long number, String element) {
        AcquireRequest asked = new AcquireRequest(ResourceName.of("r.g.b"), LockMode.EX, 1, true, true, 0)
                .with(new AcquireOptions(0, null, element, null, false));
        return apply(new LeaseCommand.Acquire(key, number, 0, asked, LockTimes.NONE));
    }

    private List<String> release(LeaseKey key, long number) {
        return apply(new LeaseCommand.Release(key, number, 0, false));
    }

    private List<String> pass(long monotonicSeconds) {
        return apply(new LockCommand.Tick(0, monotonicSeconds * SECOND, true));
    }

    private List<String> apply(LockCommand command) {
        List<String> effects = table.apply(command).stream().map(EffectText::of).toList();
        LockTable restored = WholeTable.restore(WholeTable.snapshot(table));
        assertThat(WholeTable.snapshot(restored)).isEqualTo(WholeTable.snapshot(table));
        assertThat(restored.bytes()).isEqualTo(table.bytes());
        return effects;
    }
}
