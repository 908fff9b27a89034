package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.UtcOffsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemZoneTest {
    private static final long SUMMER = Instant.parse("2027-03-28T01:00:00Z").getEpochSecond();

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CET-1CEST,M3.5.0,M10.5.0/3 | +01:00 | +02:00
            GMT0BST,M3.5.0/1,M10.5.0   | Z      | +01:00
            GMT+3                      | -03:00 | -03:00
            NST3:30                    | -03:30 | -03:30
            Europe/Berlin              | +01:00 | +02:00
            :Europe/London             | Z      | +01:00
            """)
    void followsPosixRulesAndNamedZonesEvenWithoutTzdata(
            String variable, ZoneOffset before, ZoneOffset after, @TempDir Path empty) {
        SystemZone zone = new SystemZone(
                SystemZone.findDate(System.getenv()), Map.of("TZ", variable, "TZDIR", empty.toString()), warnings::add);
        assertThat(zone.at(SUMMER - 1)).isEqualTo(before.getTotalSeconds());
        assertThat(zone.at(SUMMER)).isEqualTo(after.getTotalSeconds());
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({", 0", "false, 1", "echo, 1", "/no/such/date, 1"})
    void usesTheZoneOfJavaWithoutDateAndWarnsOnceIfDateFails(String program, int expectedWarnings) {
        SystemZone zone = new SystemZone(program, Map.of(), warnings::add);
        for (long instant : List.of(SUMMER - 1, SUMMER)) {
            assertThat(zone.at(instant))
                    .isEqualTo(UtcOffsets.of(ZoneId.systemDefault()).at(instant));
        }
        assertThat(warnings).hasSize(expectedWarnings);
    }
}
