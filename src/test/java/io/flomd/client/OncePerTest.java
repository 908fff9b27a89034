package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.resource.JobMessage;
import io.flomd.resource.ResourceName;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OncePerTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static long millis(String time) {
        return OffsetDateTime.parse(time).toInstant().toEpochMilli();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            day            | 2026-12-29T00:30+01:00    | 2026-12-29        | 2026-12-30T00:00+01:00
            day            | 2026-12-29T23:59:54+01:00 | 2026-12-29        | 2026-12-30T00:00+01:00
            day            | 2026-12-29T23:59:55+01:00 | 2026-12-30        | 2026-12-31T00:00+01:00
            day            | 2026-10-25T02:30+02:00    | 2026-10-25        | 2026-10-26T00:00+01:00
            day            | 2026-10-25T02:30+01:00    | 2026-10-25        | 2026-10-26T00:00+01:00
            day@23:00      | 2026-12-30T00:20+01:00    | 2026-12-29        | 2026-12-30T23:00+01:00
            day@02:30      | 2026-10-25T02:10+01:00    | 2026-10-24        | 2026-10-25T02:30+01:00
            day@02:30      | 2027-03-27T12:00+01:00    | 2027-03-27        | 2027-03-28T03:30+02:00
            day            | 2027-03-27T12:00+01:00    | 2027-03-27        | 2027-03-28T00:00+01:00
            hour           | 2026-10-25T02:30+02:00    | 2026-10-25T00:00Z | 2026-10-25T01:00Z
            hour           | 2026-10-25T02:30+01:00    | 2026-10-25T01:00Z | 2026-10-25T02:00Z
            hour@:55       | 2026-12-29T04:02Z         | 2026-12-29T03:00Z | 2026-12-29T04:55Z
            minute         | 2026-12-29T04:02:01Z      | 2026-12-29T04:02Z | 2026-12-29T04:03Z
            15m            | 2026-12-29T04:29Z         | 2026-12-29T04:15Z | 2026-12-29T04:30Z
            6h             | 2026-12-29T06:00+01:00    | 2026-12-29T06:00  | 2026-12-29T12:00+01:00
            week           | 2027-01-03T12:00+01:00    | 2026-W53          | 2027-01-04T00:00+01:00
            week@sun,23:00 | 2027-01-04T00:10+01:00    | 2026-W53          | 2027-01-10T23:00+01:00
            month          | 2028-02-29T12:00+01:00    | 2028-02           | 2028-03-01T00:00+01:00
            month@28       | 2027-03-01T12:00+01:00    | 2027-02           | 2027-03-28T00:00+01:00
            """)
    void callBelongsToItsCalendarPeriodAndWaitsUntilItsEnd(String period, String time, String run, String end) {
        OncePer once = OncePer.period(period).inZone(BERLIN);
        JobMessage message = once.firstMessage(ResourceName.of("/a b"), 1, millis(time));
        assertThat(message.run()).hasToString(run);
        assertThat(millis(time) + once.waitMillis(millis(time))).isEqualTo(millis(end));
        assertThat(millis(time) + once.libraryWaitMillis(millis(time))).isEqualTo(millis(end) - 2_000);
        assertThat(JobMessage.decode(message.encode())).isEqualTo(message);
        JobMessage next = message.with(once.details("backup", millis(end)));
        assertThat(next.details().periodStartMillis()).isEqualTo(millis(end));
        assertThat(JobMessage.decode(next.encode())).isEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            daily             | day
            @daily            | day
            @midnight         | day
            Day               | day
            DAILY@20:00       | day@20:00
            hourly            | hour
            @hourly           | hour
            weekly            | week
            @weekly           | week@sun,00:00
            week@Sunday       | week@sun,00:00
            week@Tues,9:30    | week@tue,09:30
            @monthly          | month
            15min             | 15m
            15 minutes        | 15m
            6H                | 6h
            1day              | day
            """)
    void acceptsCommonSpellings(String typed, String meant) {
        assertThat(OncePer.period(typed)).hasToString("once per " + meant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "yearly",
                "@reboot",
                "1M",
                "1month",
                "week@s",
                "0m",
                "7m",
                "45m",
                "5h",
                "7d",
                "31d",
                "30s",
                "day@",
                "day@24:00",
                "hour@1:00",
                "15m@:15",
                "week@23:00",
                "week@tue,9",
                "month@0",
                "month@29"
            })
    void refusesInvalidPeriodAndSaysWhatIsAllowed(String period) {
        assertThatThrownBy(() -> OncePer.period(period)).hasMessageContainingAll("'" + period + "'", "day@23:00");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"day|day@23:00", "hour|hour@:55", "week|week@sun,23:00", "month|month@28,23:00"})
    void suggestsEarlierBeginningNearTheEndOfAPeriod(String period, String better) {
        long late = millis("2027-01-31T23:57+01:00");
        assertThat(OncePer.period(period).inZone(BERLIN).advice(late)).endsWith(" " + better);
        assertThat(OncePer.period(better).inZone(BERLIN).advice(late)).isNull();
        assertThat(OncePer.period(period).inZone(BERLIN).withRunId("a").advice(late))
                .isNull();
    }
}
