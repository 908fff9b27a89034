package io.flomd.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.client.UtcOffsets;
import io.flomd.resource.JobSchedule;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronExpression;

/** {@code CronAgreementIT} compares these rules with a real cron daemon. */
class TimetableTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static JobSchedule at(Timetable timetable, String time) {
        return timetable.scheduleAt(OffsetDateTime.parse(time).toInstant().toEpochMilli(), UtcOffsets.of(BERLIN)::at);
    }

    private static String firstRuns(JobSchedule schedule) {
        assertThat(JobSchedule.decode(schedule.encode())).isEqualTo(schedule);
        return IntStream.range(0, 3).mapToObj(i -> schedule.run(i).toString()).collect(Collectors.joining(" "));
    }

    private static Timetable spring(String expression) {
        CronExpression cron = CronExpression.parse(expression);
        return Timetable.ofSpring(expression, second -> {
            ZonedDateTime next = cron.next(Instant.ofEpochSecond(second).atZone(BERLIN));
            return next == null ? Long.MAX_VALUE : next.toEpochSecond();
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * * 1-5     | 2027-01-16T12:00+01:00    | 2027-01-15T03:00 2027-01-18T03:00 2027-01-19T03:00
            55 23 * * *     | 2027-01-15T00:01+01:00    | 2027-01-14T23:55 2027-01-15T23:55 2027-01-16T23:55
            0 3 * * *       | 2027-01-15T02:59:54+01:00 | 2027-01-14T03:00 2027-01-15T03:00 2027-01-16T03:00
            0 3 * * *       | 2027-01-15T02:59:55+01:00 | 2027-01-15T03:00 2027-01-16T03:00 2027-01-17T03:00
            0 3 13 * fri    | 2027-01-09T12:00+01:00    | 2027-01-08T03:00 2027-01-13T03:00 2027-01-15T03:00
            0 3 */2 * fri   | 2027-01-09T12:00+01:00    | 2027-01-01T03:00 2027-01-15T03:00 2027-01-29T03:00
            0 3 * * */3     | 2027-01-09T12:00+01:00    | 2027-01-09T03:00 2027-01-10T03:00 2027-01-13T03:00
            0 3 * * 6-7     | 2027-01-09T12:00+01:00    | 2027-01-09T03:00 2027-01-10T03:00 2027-01-16T03:00
            0 3 29 2 *      | 2027-01-09T12:00+01:00    | 2024-02-29T03:00 2028-02-29T03:00 2032-02-29T03:00
            * * * 1 *       | 2027-06-01T12:00+02:00    | 2027-01-31T22:59Z 2027-12-31T23:00Z 2027-12-31T23:01Z
            30 2 * * *      | 2027-03-28T03:00+02:00    | 2027-03-28T02:30 2027-03-29T02:30 2027-03-30T02:30
            30 2 * * *      | 2027-03-28T01:59+01:00    | 2027-03-27T02:30 2027-03-28T02:30 2027-03-29T02:30
            0 2,3 * * *     | 2027-03-28T01:59+01:00    | 2027-03-27T03:00 2027-03-28T03:00 2027-03-29T02:00
            */30 2 * * *    | 2027-03-28T03:00+02:00    | 2027-03-27T02:30 2027-03-29T02:00 2027-03-29T02:30
            30 2 * * *      | 2027-10-31T02:45+01:00    | 2027-10-31T02:30 2027-11-01T02:30 2027-11-02T02:30
            */30 2 * * *    | 2027-10-31T02:30+02:00    | 2027-10-31T02:30 2027-10-31T01:00Z 2027-10-31T01:30Z
            0 * * * *       | 2027-10-31T02:00+02:00    | 2027-10-31T00:00Z 2027-10-31T01:00Z 2027-10-31T02:00Z
            """)
    void callBelongsToTheLatestTimeOfDebiansCron(String expression, String call, String runs) {
        assertThat(firstRuns(at(Timetable.ofDebian(expression), call))).isEqualTo(runs);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 0 3 13 * FRI  | 2027-01-09T12:00+01:00 | 2026-11-13T03:00 2027-08-13T03:00 2028-10-13T03:00
            30 0 3 L * ?    | 2027-01-31T03:00+01:00 | 2026-12-31T03:00 2027-01-31T03:00 2027-02-28T03:00
            0 30 2 * * *    | 2027-10-31T02:30+01:00 | 2027-10-31T02:30 2027-11-01T02:30 2027-11-02T02:30
            0 0 * * * *     | 2027-10-31T02:00+02:00 | 2027-10-31T00:00Z 2027-10-31T01:00Z 2027-10-31T02:00Z
            """)
    void springKeepsItsOwnTimesButRepeatsNoFixedOne(String expression, String call, String runs) {
        assertThat(firstRuns(at(spring(expression), call))).isEqualTo(runs);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            00  03 * JAN Mon-Fri | 0 3 * 1 1-5
            0 3 * * sun          | 0 3 * * 0
            0 3 * * 7,sat-sun    | 0 3 * * 0,6-7
            0 3 * * sun-tue      | 0 3 * * 0-2
            0 0 3 ? * MON-FRI    | 0 3 * * 1-5
            0 0 3 1 * MON        | 0 0 3 1 * 1
            0 0 3 * * */2        | 0 0 3 * * */2
            """)
    void expressionsThatMeanTheSameHaveOneSpelling(String written, String usual) {
        assertThat(written.split(" +", -1).length == 6 ? spring(written) : Timetable.ofDebian(written))
                .hasToString(usual);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 3 * *       | it has 4 fields
            0 0 3 * * *   | it has 6 fields
            60 3 * * *    | the minute is '60'; expected 0 to 59
            5/10 3 * * *  | the minute is '5/10'
            */0 3 * * *   | the minute is '*/0'
            0 22-2 * * *  | the hour is '22-2'
            0 3 L * *     | the day of the month is 'l'
            0 3 1, * *    | the day of the month is '1,'
            0 3 * 13 *    | the month is '13'
            0 3 * * 8     | the day of the week is '8'
            0 3 30 2 *    | it is never due
            """)
    void saysWhatIsWrongWithAnExpression(String expression, String why) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Timetable.ofDebian(expression))
                .withMessageContainingAll(expression, why);
    }

    @Test
    void refusesAnExpressionBeyondItsLimits() {
        String longest = "0,".repeat(95) + "10 3 * * *";
        assertThat(Timetable.ofDebian(longest).toString()).hasSize(JobSchedule.MAX_LENGTH);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Timetable.ofDebian("0" + longest))
                .withMessageContaining("at most 200");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> spring("*/10 * * * * *"))
                .withMessageContaining("once a minute");
        assertThatIllegalArgumentException()
                .as("only the hour that the clocks skip")
                .isThrownBy(() -> at(Timetable.ofDebian("* 2 25-31 3 */7"), "2027-01-09T12:00Z"))
                .withMessageContaining("never due");
    }

    @Test
    void dailyJobAsksItsZoneAboutFewInstants() {
        Set<Long> asked = new HashSet<>();
        Timetable.ofDebian("0 3 * * *")
                .scheduleAt(Instant.parse("2027-01-15T03:00:00Z").toEpochMilli(), instant -> {
                    asked.add(instant);
                    return 0;
                });
        assertThat(asked).hasSizeLessThanOrEqualTo(5);
    }
}
