package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.ClusterNodes.Layout;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the judge of {@code --once-per} with invented calls, in which the fault strikes at time 0. */
class RunJudgeTest {
    private static final RunJudge CRASH = judge(Layout.ONE_NODE, Fault.SERVER_CRASHES);
    private static final RunJudge CUT_OFF = judge(Layout.ONE_NODE, Fault.CLIENT_UNPLUGGED);
    private static final long LATER = 200_000;

    private static RunJudge judge(Layout layout, Fault fault) {
        return new RunJudge(new Cell(layout, false, fault, Moment.HOLDING), new Timeline(0, 0, 0));
    }

    private static RunJudge judge(Fault fault, Moment moment) {
        return new RunJudge(new Cell(Layout.ONE_NODE, false, fault, moment), new Timeline(0, 0, 0));
    }

    private static Call completed(long first, long last) {
        return new Call(new Trace(List.of(first, last), true, OptionalInt.of(0), 0), "", last);
    }

    private static Call stopped(long last) {
        return new Call(new Trace(List.of(-1L, last), false, OptionalInt.of(RunJudge.LOCK_LOST), 0), "", last);
    }

    private static Call skipped(long exited) {
        return new Call(new Trace(List.of(), false, OptionalInt.of(0), 0), "", exited);
    }

    private static Call toldOfLoss(long exited) {
        return new Call(new Trace(List.of(), false, OptionalInt.of(RunJudge.RUN_FAILED), 0), "was lost", exited);
    }

    @Test
    void acceptsSuccessOnlyAfterTheWorkIsDone() {
        assertThat(CRASH.judge(completed(-1, 9_000), skipped(9_001), skipped(LATER)))
                .isEmpty();
        assertThat(CRASH.judge(completed(-1, 9_000), skipped(8_999), skipped(LATER)))
                .contains(Violation.FALSE_SUCCESS);
        assertThat(CUT_OFF.judge(stopped(9_000), skipped(9_001), skipped(LATER)))
                .contains(Violation.FALSE_SUCCESS);
        assertThat(CRASH.judge(skipped(1), skipped(1), skipped(LATER))).containsExactly(Violation.SKIPPED_SILENTLY);
    }

    @Test
    void allowsSecondRunOnlyIfServerHasForgottenTheFirst() {
        assertThat(CRASH.judge(completed(-1, 9_000), skipped(9_001), completed(LATER, LATER)))
                .containsExactly(Violation.RAN_TWICE);
        assertThat(judge(Layout.IN_MEMORY, Fault.SERVER_CRASHES).judge(stopped(9_000), completed(1, 2), skipped(LATER)))
                .isEmpty();
    }

    @Test
    void allowsRunAfterLossOnlyIfHolderCouldGiveItsUnusedAttemptBack() {
        Call unstarted = new Call(new Trace(List.of(), false, OptionalInt.of(RunJudge.LOCK_LOST), 0), "", 130_000);
        Call waiter = toldOfLoss(115_000);
        Call latecomer = completed(LATER, LATER);
        RunJudge frozen = judge(Fault.CLIENT_FROZEN, Moment.GRANT);
        assertThat(frozen.judge(unstarted, waiter, latecomer)).isEmpty();
        assertThat(frozen.judge(unstarted, waiter, skipped(LATER))).containsExactly(Violation.SKIPPED_SILENTLY);
        assertThat(frozen.judge(stopped(0), waiter, latecomer))
                .containsExactlyInAnyOrder(Violation.RAN_TWICE, Violation.WRONG_OUTCOME);
        assertThat(judge(Fault.CLIENT_UNPLUGGED, Moment.GRANT).judge(unstarted, waiter, latecomer))
                .containsExactly(Violation.WRONG_OUTCOME);
    }

    @Test
    void allowsSkipAfterLossOnlyIfHolderHasFinishedItsWork() {
        Call waiter = toldOfLoss(115_000);
        RunJudge frozen = judge(Fault.CLIENT_FROZEN, Moment.RELEASE);
        assertThat(frozen.judge(completed(-1, 0), waiter, skipped(LATER))).isEmpty();
        assertThat(frozen.judge(completed(-1, 0), waiter, completed(LATER, LATER)))
                .containsExactly(Violation.RAN_TWICE);
        assertThat(frozen.judge(stopped(0), waiter, skipped(LATER)))
                .containsExactlyInAnyOrder(Violation.FALSE_SUCCESS, Violation.WRONG_OUTCOME);
    }

    @Test
    void reportsLostRunThatHadToSurvive() {
        assertThat(CRASH.judge(stopped(1_000), toldOfLoss(2_000), toldOfLoss(LATER)))
                .containsExactly(Violation.LOST_LOCK, Violation.WRONG_OUTCOME);
    }

    @Test
    void expectsReportOfLossBetweenEndOfJobAndEndOfLease() {
        assertThat(CUT_OFF.judge(stopped(106_000), toldOfLoss(125_000), toldOfLoss(LATER)))
                .isEmpty();
        assertThat(CUT_OFF.judge(stopped(106_001), toldOfLoss(125_001), toldOfLoss(LATER)))
                .containsExactly(Violation.STOPPED_LATE, Violation.REPORTED_LATE);
        assertThat(CUT_OFF.judge(stopped(100_000), toldOfLoss(99_999), toldOfLoss(LATER)))
                .containsExactly(Violation.REPORTED_EARLY);
    }
}
