package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.JobPeriod;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ScheduledYearTest {
    @ParameterizedTest
    @CsvSource({"day, 0, 02:30, 0", "day, 0, 00:00, 0", "day@23:00, 0, 23:30, 60", "day, 1, , 5", "hour, 0, , 5"})
    void everyPeriodHasOneSuccessOrAFailureThatWasReportedAndAlerted(
            String period, int retries, LocalTime at, int delayMinutes) {
        long length = Duration.ofMinutes(JobPeriod.parse(period).minutes()).toMillis();
        Seeds.checkEach(1, random -> {
            ScheduledYear year = new ScheduledYear(random, period, retries, at, delayMinutes).run();
            assertThat(year.falseSuccesses).isZero();
            assertThat(year.results).allSatisfy((name, result) -> {
                assertThat(result.starts).as(name).isLessThanOrEqualTo(1 + retries);
                assertThat(result.successes).as(name).isLessThanOrEqualTo(1);
                if (result.successes == 0) {
                    assertThat(result.reports).as(name).isPositive();
                    assertThat(year.alerts.ceiling(result.firstCall)).as(name).isLessThan(result.firstCall + length);
                }
            });
            int successes = year.results.values().stream()
                    .mapToInt(result -> result.successes)
                    .sum();
            assertThat(successes).isGreaterThan(year.results.size() * 3 / 4);
            assertThat(Math.min(year.restarts, year.deaths)).isPositive();
            System.out.printf(
                    "%s at %s: %d of %d periods succeeded, with %d restarts and %d deaths%n",
                    period, at, successes, year.results.size(), year.restarts, year.deaths);
        });
    }

    @Test
    void noticesCallsThatCrossMidnightAndUseUpTheNextDay() {
        ScheduledYear year = new ScheduledYear(new Random(1), "day", 0, LocalTime.of(23, 30), 60).run();
        assertThat(year.falseSuccesses).isPositive();
    }
}
