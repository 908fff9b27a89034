package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the judge of scheduled jobs with invented periods, in which no server serves between 1 and 5 seconds. */
class PeriodJudgeTest {
    private static final PeriodJudge JUDGE = new PeriodJudge(new TreeSet<>(List.of(500L, 1_000L, 5_000L, 5_500L)));
    private static final Call BUSY = new Call(new Trace(List.of(), false, OptionalInt.of(0), 0), "", 600);

    private static Call ran(long start, int status) {
        return new Call(
                new Trace(List.of(start, start + 100), true, OptionalInt.of(status), 0),
                status == 0 ? "" : "the job may run again",
                start + 200);
    }

    private static Call gaveUp(long time, String message) {
        return new Call(new Trace(List.of(), false, OptionalInt.of(99), 0), message, time);
    }

    @Test
    void acceptsOneRunWhateverOtherHostsReport() {
        assertThat(JUDGE.judge(List.of(ran(0, 0), BUSY, gaveUp(700, "no server")), false))
                .isEmpty();
    }

    @Test
    void excusesNoSecondRunAfterReportedSuccess() {
        assertThat(JUDGE.judge(List.of(ran(0, 0), ran(500, 0), gaveUp(2_000, "no server")), true))
                .containsExactly(Violation.RAN_TWICE);
        assertThat(JUDGE.judge(List.of(ran(500, 99), ran(0, 0)), true)).containsExactly(Violation.RAN_TWICE);
    }

    @Test
    void allowsSecondRunAfterReportedFailureOnlyIfLineAsksForIt() {
        List<Call> calls = List.of(ran(0, 99), ran(500, 0));
        assertThat(JUDGE.judge(calls, true)).isEmpty();
        assertThat(JUDGE.judge(calls, false)).containsExactly(Violation.RAN_TWICE);
        assertThat(JUDGE.judge(List.of(ran(0, 99), ran(99, 0)), true)).containsExactly(Violation.OVERLAP);
    }

    @Test
    void excusesMissingRunOnlyByMessageDuringOutage() {
        Call during = gaveUp(2_000, "no server");
        assertThat(JUDGE.judge(List.of(during), false)).isEmpty();
        assertThat(JUDGE.judge(List.of(during, gaveUp(5_200, "no server")), false))
                .containsExactly(Violation.SKIPPED);
        assertThat(JUDGE.judge(List.of(BUSY, gaveUp(2_000, "")), false)).containsExactly(Violation.SKIPPED_SILENTLY);
        assertThat(new PeriodJudge(new TreeSet<>()).judge(List.of(during), false))
                .containsExactly(Violation.SKIPPED);
    }

    @Test
    void doesNotCountJobThatWasCutShortAsRun() {
        Call killed = new Call(new Trace(List.of(0L), false, OptionalInt.of(0), 0), "", 700);
        assertThat(JUDGE.judge(List.of(killed), false))
                .containsExactly(Violation.FALSE_SUCCESS, Violation.SKIPPED_SILENTLY);
    }
}
