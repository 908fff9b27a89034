package io.flomd.table;

import static io.flomd.resource.JobVerdict.PAUSED;
import static io.flomd.resource.JobVerdict.RUNNING;
import static io.flomd.resource.JobVerdict.STARTED;
import static io.flomd.resource.JobVerdict.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.JobPause;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobPausesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final JobCalls calls = new JobCalls(LockTable.NEWEST_LEVEL).at("11T03:00");

    @ParameterizedTest
    @CsvSource({"/db/job, PAUSED", "/db, PAUSED", "db, PAUSED", "/d, STARTED", "/db/job/part, STARTED"})
    void coversTheJobsAtAndBelowItsName(String name, JobVerdict verdict) {
        calls.pause(name, HOUR);
        assertThat(calls.call("day").run(0)).isEqualTo(verdict);
    }

    @Test
    void letsARunFinishAndTellsItsOutcome() {
        JobCalls.Call running = calls.call("hour");
        running.begin();
        calls.pause("/db", HOUR.multipliedBy(2));
        assertThat(calls.call("hour").tell(Step.CHECK, 0)).isEqualTo(RUNNING);
        running.end(0);
        assertThat(calls.call("hour").run(0)).isEqualTo(SUCCEEDED);
        assertThat(calls.at("11T04:00").call("hour").run(0)).isEqualTo(PAUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"hour", "0 * * * *"})
    void excusesEachPeriodThatWasCalledAndNoLaterOne(String period) {
        calls.call(period).run(0);
        calls.at("11T03:30").pause("/db", HOUR.multipliedBy(3));
        for (String time : new String[] {"11T04:00", "11T04:01", "11T05:00", "11T06:00"}) {
            assertThat(calls.at(time).call(period).run(0)).isEqualTo(PAUSED);
        }
        assertThat(calls.at("11T07:20").alert()).isEqualTo("ok");
        assertThat(calls.gaps()).containsExactly("2027-01-11T04:00Z x3 disks");
        assertThat(calls.at("11T08:01").alert()).isEqualTo("overdue");
        calls.call(period).run(0);
        assertThat(calls.gaps()).containsExactly("2027-01-11T07:00Z x1", "2027-01-11T04:00Z x3 disks");
    }

    @Test
    void periodThatNobodyHasCalledIsReportedWhenThePauseEnds() {
        calls.call("0 * * * *").run(0);
        calls.pause("/db", HOUR.multipliedBy(5));
        assertThat(calls.at("11T07:59").alert()).isEqualTo("ok");
        assertThat(calls.at("11T08:00").alert()).isEqualTo("overdue");
    }

    @Test
    void laterCallStillRunsAnExcusedPeriodAndAFailureStaysReported() {
        calls.call("0 3 * * *").run(1);
        calls.at("12T02:00").pause("/db", HOUR.multipliedBy(9));
        assertThat(calls.at("12T03:00").call("0 3 * * *").run(0)).isEqualTo(PAUSED);
        assertThat(calls.alert()).isEqualTo("failed");
        calls.pause("/db", Duration.ZERO);
        assertThat(calls.call("0 3 * * *").run(0)).isEqualTo(STARTED);
        assertThat(calls.alert()).isEqualTo("ok");
    }

    @Test
    void refusesOnlyNewPausesAtTheLimitUntilOneHasEnded() {
        for (int i = 1; i < JobPauses.MAX_PAUSES; i++) {
            calls.table.jobs.pauses.add(new JobPause(ResourceName.of("/p" + i), calls.now + HOUR.toMillis(), "x"));
        }
        calls.pause("/last", HOUR);
        calls.pause("/db", HOUR.multipliedBy(2));
        assertThat(calls.table.jobs.pauses.all()).hasSize(JobPauses.MAX_PAUSES);
        assertThat(calls.table.jobs.pauses.covering(JobCalls.JOB, calls.now)).isNull();
        assertThat(calls.table.jobs.pauses.hasRoomFor(ResourceName.of("last"), calls.now))
                .isTrue();
        calls.at("11T04:00").pause("/db", HOUR);
        assertThat(calls.table.jobs.pauses.all()).hasSize(1);
    }

    @Test
    void tableLevel7IgnoresAPause() {
        JobCalls old = new JobCalls(7).at("11T03:00");
        old.pause("/db", HOUR);
        assertThat(old.call("day").run(0)).isEqualTo(STARTED);
    }
}
