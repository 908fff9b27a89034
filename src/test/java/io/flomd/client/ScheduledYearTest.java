package io.flomd.client;

import static io.flomd.client.YearPlan.evenings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.flomd.client.ScheduledYear.Rules;
import io.flomd.resource.JobPeriod;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ScheduledYearTest {
    private static final String DAY = "day";
    private static final String EVENING = "day@20:00";

    @ParameterizedTest
    @CsvSource({"day, 0, 02:30, 0", "day, 0, 00:00, 0", "day@23:00, 0, 23:30, 60", "day, 1, , 5", "hour, 0, , 5"})
    void everyPeriodHasOneSuccessOrAFailureThatWasReportedAndAlerted(
            String period, int retries, LocalTime at, int delayMinutes) {
        long length = Duration.ofMinutes(JobPeriod.parse(period).minutes()).toMillis();
        Seeds.checkEach(1, random -> {
            YearPlan plan = YearPlan.inTwoZones(random, period, retries, at, delayMinutes);
            ScheduledYear year = new ScheduledYear(random, plan, Rules.CURRENT).run();
            assertNobodyWasMisled(plan, year);
            assertThat(plan.works).allSatisfy((name, work) -> {
                assertThat(work.starts).as(name).isLessThanOrEqualTo(1 + retries);
                if (work.finishes == 0) {
                    assertThat(year.alerts.ceiling(work.firstCall)).as(name).isLessThan(work.firstCall + length);
                }
            });
            int successes =
                    plan.works.values().stream().mapToInt(work -> work.finishes).sum();
            assertThat(successes).isGreaterThan(plan.works.size() * 3 / 4);
            System.out.printf(
                    "%s at %s: %d of %d periods succeeded, with %d restarts and %d deaths%n",
                    period, at, successes, plan.works.size(), year.restarts, year.deaths);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"03:00", "23:55"})
    void weekdayJobAlertsForEveryMissedRunAndForNoHealthyOne(LocalTime at) {
        Seeds.checkEach(1, random -> {
            YearPlan plan = YearPlan.weekdays(random, at);
            ScheduledYear year = new ScheduledYear(random, plan, Rules.CURRENT).run();
            assertThat(year.falseSuccesses).as("false successes").isZero();
            int missed = 0;
            int holidays = 0;
            boolean isOwed = false;
            for (long time : plan.due
                    .headMap(YearPlan.START + YearPlan.YEAR - 2 * YearPlan.HOUR)
                    .keySet()) {
                YearPlan.Work work = plan.due.get(time);
                long next = plan.due.higherKey(time);
                String name = "the run at " + Instant.ofEpochMilli(time);
                assertThat(work.starts)
                        .as(name)
                        .isLessThanOrEqualTo(plan.pauses.contains(time - YearPlan.HOUR) ? 0 : 1);
                if (work.finishes > 0) {
                    // The alert for an earlier run lasts until this one has succeeded.
                    assertThat(year.alerts.subSet(isOwed ? work.finishedAt + 1 : time, next))
                            .as(name)
                            .isEmpty();
                    isOwed = false;
                } else if (work.pausedCalls > 0) {
                    holidays++;
                    assertThat(isOwed || year.alerts.subSet(time, next).isEmpty())
                            .as(name)
                            .isTrue();
                } else {
                    missed++;
                    isOwed = true;
                    assertThat(year.alerts.subSet(time, time + 12 * YearPlan.HOUR))
                            .as(name)
                            .isNotEmpty();
                }
            }
            assertThat(new int[] {missed, holidays}).doesNotContain(0);
            System.out.printf(
                    "weekdays at %s: %d runs, %d missed or failed, %d holidays%n",
                    at, plan.due.size(), missed, holidays);
        });
    }

    @Test
    void noticesCallsThatCrossMidnightAndUseUpTheNextDay() {
        Random random = new Random(1);
        YearPlan plan = YearPlan.inTwoZones(random, "day", 0, LocalTime.of(23, 30), 60);
        assertThat(new ScheduledYear(random, plan, Rules.CURRENT).run().falseSuccesses)
                .isPositive();
    }

    /** Each case has the calls that today's manual advises, those that 1.2.0 advised, and the rules that it needs. */
    static Stream<Arguments> ordinaryDays() {
        return Stream.of(
                argumentSet("interrupted jobs", evenings(DAY), evenings(DAY), Rules.OLD_COMMAND),
                argumentSet(
                        "late boots",
                        evenings(EVENING).withLateBoots(EVENING),
                        evenings(DAY).withLateBoots(DAY),
                        Rules.OLD_TABLE),
                argumentSet(
                        "repeats within the period",
                        repeatedWithRetries(EVENING),
                        repeatedWithRetries(DAY),
                        Rules.OLD_TABLE),
                argumentSet(
                        "repeats after the period",
                        evenings(DAY).withRepeats(day -> OncePer.period(DAY).withRunId("repeat-" + day)),
                        repeatedWithRetries(DAY),
                        Rules.OLD_TABLE),
                argumentSet(
                        "two programs",
                        evenings(DAY).withSecondProgram(),
                        evenings(DAY).withSecondProgram(),
                        Rules.OLD_TABLE),
                argumentSet(
                        "two schedules",
                        evenings(DAY).withSecondSchedule(),
                        evenings(DAY).withSecondSchedule(),
                        Rules.OLD_TABLE));
    }

    private static YearPlan repeatedWithRetries(String period) {
        return evenings(period).withRepeats(day -> OncePer.period(period).withRetries(1));
    }

    @ParameterizedTest
    @MethodSource("ordinaryDays")
    void ordinaryDaysMisleadNobodyExceptUnderTheOldRules(YearPlan plan, YearPlan oldPlan, Rules oldRules) {
        assertNobodyWasMisled(plan, new ScheduledYear(new Random(1), plan, Rules.CURRENT).run());
        ScheduledYear old = new ScheduledYear(new Random(1), oldPlan, oldRules).run();
        assertThat(old.falseSuccesses + old.hiddenFailures()).isPositive();
        System.out.printf(
                "%s: %d false successes and %d hidden failures%n", oldRules, old.falseSuccesses, old.hiddenFailures());
    }

    private static void assertNobodyWasMisled(YearPlan plan, ScheduledYear year) {
        assertThat(year.falseSuccesses).as("false successes").isZero();
        assertThat(year.falseWarnings).as("false warnings").isZero();
        assertThat(year.hiddenFailures()).as("hidden failures").isZero();
        assertThat(plan.works).allSatisfy((name, work) -> {
            assertThat(work.finishes).as(name).isLessThanOrEqualTo(1);
            assertThat(work.finishes + work.reports).as(name).isPositive();
        });
        assertThat(new int[] {year.restarts, year.deaths, year.interruptions}).doesNotContain(0);
    }
}
