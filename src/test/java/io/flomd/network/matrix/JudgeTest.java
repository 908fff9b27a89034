package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.ClusterNodes.Layout;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the judge with invented traces, in which the fault strikes at time 0. */
class JudgeTest {
    private static final Timeline AT_ZERO = new Timeline(0, 0, 0);
    private static final Promise SURVIVAL = new Promise(true, 29_000, 1_000, false);
    private static final Trace GAVE_UP = new Trace(List.of(), false, OptionalInt.of(99), 0);
    private static final Promise HANDOVER = new Promise(false, 29_000, 45_000, false);
    private static final Judge SAFE = new Judge(HANDOVER, crashAt(Moment.HOLDING), AT_ZERO);
    private static final Judge FENCED =
            new Judge(new Promise(false, 5_000, 1_000, true), crashAt(Moment.HOLDING), AT_ZERO);
    private static final Judge KEEPING = new Judge(SURVIVAL, crashAt(Moment.HOLDING), AT_ZERO);
    private static final Trace SKIPPED = new Trace(List.of(), false, OptionalInt.of(0), 0);

    private static Cell crashAt(Moment moment) {
        return new Cell(Layout.ONE_NODE, false, Fault.SERVER_CRASHES, moment);
    }

    private static Trace lostAt(long last) {
        return new Trace(List.of(-1_000L, last), false, OptionalInt.of(99), 0);
    }

    private static Trace completed(Long... steps) {
        return new Trace(List.of(steps), true, OptionalInt.of(0), 0);
    }

    private static Trace replaced(int times, OptionalLong lostBeforeWork) {
        return new Trace(List.of(20_000L), true, OptionalInt.of(0), times, lostBeforeWork);
    }

    @Test
    void allowsSlackForTimesButNoMore() {
        assertThat(SAFE.queued(lostAt(34_000), completed(50_000L))).isEmpty();
        assertThat(SAFE.queued(lostAt(34_001), completed(50_001L)))
                .containsExactly(Violation.STOPPED_LATE, Violation.RESUMED_LATE);
    }

    @Test
    void reportsOverlapOfOneMillisecond() {
        assertThat(SAFE.queued(lostAt(5_001), completed(5_000L))).containsExactly(Violation.OVERLAP);
    }

    @Test
    void boundsOverlapWhereFencingIsNeeded() {
        assertThat(FENCED.queued(lostAt(5_000), completed(10L))).isEmpty();
        assertThat(FENCED.queued(lostAt(10_001), completed(10L))).containsExactly(Violation.STOPPED_LATE);
    }

    @Test
    void reportsSuccessAfterLoss() {
        Trace cutShort = new Trace(List.of(-1L), false, OptionalInt.of(0), 0);
        assertThat(SAFE.queued(cutShort, completed(10L))).containsExactly(Violation.FALSE_SUCCESS);
        assertThat(FENCED.queued(completed(-1L, 20L), completed(10L))).containsExactly(Violation.FALSE_SUCCESS);
    }

    @Test
    void requiresUnaffectedHolderToSucceedAndHandOver() {
        assertThat(KEEPING.queued(completed(-1L, 60_000L), completed(60_010L))).isEmpty();
        assertThat(KEEPING.queued(lostAt(10), new Trace(List.of(), false, OptionalInt.empty(), 0)))
                .containsExactly(Violation.NEVER_RESUMED, Violation.LOST_LOCK);
    }

    @Test
    void acceptsEitherOrderWhenFaultStrikesBeforeGrant() {
        Judge judge = new Judge(HANDOVER, crashAt(Moment.GRANT), AT_ZERO);
        assertThat(judge.queued(completed(2_000L, 60_000L), completed(10L))).isEmpty();
        assertThat(judge.queued(completed(2_000L, 60_000L), completed(60_010L))).isEmpty();
    }

    @Test
    void requiresScheduledJobToRunOnce() {
        assertThat(SAFE.scheduled(completed(-1L), SKIPPED, false)).isEmpty();
        assertThat(SAFE.scheduled(lostAt(10), SKIPPED, false)).isEmpty();
        assertThat(SAFE.scheduled(completed(-1L), completed(10L), true)).isEmpty();
        assertThat(SAFE.scheduled(completed(-1L), completed(10L), false)).containsExactly(Violation.RAN_TWICE);
        assertThat(SAFE.scheduled(SKIPPED, SKIPPED, false)).containsExactly(Violation.SKIPPED_SILENTLY);
    }

    @Test
    void reportsLostNightDespiteMessage() {
        assertThat(SAFE.scheduled(GAVE_UP, GAVE_UP, false)).containsExactly(Violation.SKIPPED);
        assertThat(SAFE.scheduled(GAVE_UP, completed(10L), false)).isEmpty();
        assertThat(SAFE.scheduled(SKIPPED, lostAt(10), false)).containsExactly(Violation.LOST_LOCK);
    }

    @Test
    void reportsLostLeaseHoweverLongRestartTakes() {
        Judge judge = new Judge(
                new Promise(true, 29_000, 30_000, false), crashAt(Moment.HOLDING), new Timeline(0, 180_000, 0));
        assertThat(judge.queued(lostAt(24_000), completed(210_000L))).containsExactly(Violation.LOST_LOCK);
        assertThat(judge.queued(lostAt(35_000), completed(216_000L)))
                .containsExactly(Violation.STOPPED_LATE, Violation.RESUMED_LATE, Violation.LOST_LOCK);
    }

    @Test
    void reportsServerThatReturnsLateOrNever() {
        assertThat(Judge.outage(Fault.RESTART, OptionalLong.of(14_000))).isEmpty();
        assertThat(Judge.outage(Fault.RESTART, OptionalLong.of(14_001))).containsExactly(Violation.RESTARTED_LATE);
        assertThat(Judge.outage(Fault.REBOOT, OptionalLong.of(190_000))).isEmpty();
        assertThat(Judge.outage(Fault.DISK_FILLS, OptionalLong.empty())).containsExactly(Violation.NEVER_RECOVERED);
    }

    @Test
    void reportsFailedWaiterAndStillJudgesItsReplacement() {
        Trace replaced = replaced(1, OptionalLong.empty());
        assertThat(SAFE.queued(lostAt(10), replaced)).containsExactly(Violation.WAITER_FAILED);
        assertThat(SAFE.queued(lostAt(20_001), replaced)).containsExactly(Violation.OVERLAP, Violation.WAITER_FAILED);
        assertThat(KEEPING.queued(GAVE_UP, completed(10L))).containsExactly(Violation.WAITER_FAILED);
    }

    @Test
    void reportsSuccessorThatFailsUnlessFaultStruckItAsHolder() {
        Trace failed = new Trace(List.of(10L), true, OptionalInt.of(99), 0);
        assertThat(SAFE.queued(lostAt(0), failed)).containsExactly(Violation.WAITER_FAILED);
        assertThat(new Judge(HANDOVER, crashAt(Moment.RELEASE), AT_ZERO).queued(completed(-1L), failed))
                .isEmpty();
    }

    @Test
    void acceptsLossBeforeFirstStepOnlyIfFaultStruckSuccessorAsHolder() {
        Judge releasing = new Judge(HANDOVER, crashAt(Moment.RELEASE), AT_ZERO);
        Trace holder = completed(-1L);
        Trace struck = replaced(1, OptionalLong.of(100));
        assertThat(releasing.queued(holder, struck)).isEmpty();
        assertThat(List.of(
                        SAFE.queued(holder, struck),
                        new Judge(SURVIVAL, crashAt(Moment.RELEASE), AT_ZERO).queued(holder, struck),
                        releasing.queued(holder, replaced(1, OptionalLong.empty())),
                        releasing.queued(holder, replaced(1, OptionalLong.of(5_000))),
                        releasing.queued(holder, replaced(2, OptionalLong.of(100)))))
                .allSatisfy(found -> assertThat(found).containsExactly(Violation.WAITER_FAILED));
    }

    @Test
    void reportsLossOfSuccessorWhoseOwnNodeIsHealthy() {
        Cell cell = new Cell(Layout.THREE_NODES, false, Fault.LEADER_KILLED, Moment.RELEASE);
        Judge judge = new Judge(HANDOVER, cell, AT_ZERO);
        Trace failed = new Trace(List.of(10L), true, OptionalInt.of(99), 0);
        assertThat(judge.queued(completed(-1L), failed)).containsExactly(Violation.WAITER_FAILED);
        assertThat(judge.queued(completed(-1L), replaced(1, OptionalLong.of(100))))
                .containsExactly(Violation.WAITER_FAILED);
    }

    @Test
    void boundsHandoverAfterHolderThatSurvived() {
        assertThat(KEEPING.queued(completed(-1L, 60_000L), completed(66_001L))).containsExactly(Violation.RESUMED_LATE);
    }

    @Test
    void timesHandoverFromResumptionOnlyIfFrozenHolderKeepsItsLock() {
        Cell cell = new Cell(Layout.ONE_NODE, false, Fault.CLIENT_FROZEN, Moment.RELEASE);
        Timeline resumed = new Timeline(130_000, 0, 0);
        Judge keeping = new Judge(SURVIVAL, cell, resumed);
        assertThat(keeping.queued(completed(-1L), completed(136_000L))).isEmpty();
        assertThat(keeping.queued(completed(-1L), completed(136_001L))).containsExactly(Violation.RESUMED_LATE);
        assertThat(new Judge(HANDOVER, cell, resumed).queued(completed(-1L), completed(130_000L)))
                .containsExactly(Violation.RESUMED_LATE);
    }

    @Test
    void addsTimeForAtMostTwoExtraElections() {
        Judge once = new Judge(HANDOVER, crashAt(Moment.HOLDING), new Timeline(0, 0, 1));
        assertThat(once.queued(lostAt(10), completed(61_200L))).isEmpty();
        assertThat(once.queued(lostAt(34_001), completed(61_201L)))
                .containsExactly(Violation.STOPPED_LATE, Violation.RESUMED_LATE);
        Judge often = new Judge(HANDOVER, crashAt(Moment.HOLDING), new Timeline(0, 0, 9));
        assertThat(often.queued(lostAt(10), completed(72_401L))).containsExactly(Violation.RESUMED_LATE);
    }
}
