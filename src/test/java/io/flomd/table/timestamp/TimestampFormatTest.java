package io.flomd.table.timestamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.ZoneTables;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import io.flomd.testing.SessionCommands;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the formats of timestamp resources: strftime codes, which must match the C library's output, fractions of a
 * second, and the resolution of a format.
 */
class TimestampFormatTest {
    private static final int MAX_LENGTH = 400;
    private static final TableZone ROME = ZoneTables.of(ZoneId.of("Europe/Rome"));
    private static final String CODES = "aAbBcCdDeFgGhHIjklmMpPrRsSTuUVwWxXyYzZ";

    private final Occurrences seen = new Occurrences();

    /** The expected values are the output of glibc's strftime in this zone, for each code. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "1795402339;Mon|Monday|Nov|November|Mon Nov 23 03:52:19 2026|20|23|11/23/26|23|2026-11-23|26|2026|Nov|03|03|327| 3| 3|11|52"
                        + "|AM|am|03:52:19 AM|03:52|1795402339|19|03:52:19|1|47|48|1|47|11/23/26|03:52:19|26|2026|+0100|CET",
                "1767222000;Thu|Thursday|Jan|January|Thu Jan  1 00:00:00 2026|20|01|01/01/26| 1|2026-01-01|26|2026|Jan|00|12|001| 0|12|01|00"
                        + "|AM|am|12:00:00 AM|00:00|1767222000|00|00:00:00|4|00|01|4|00|01/01/26|00:00:00|26|2026|+0100|CET",
                "1783036805;Fri|Friday|Jul|July|Fri Jul  3 02:00:05 2026|20|03|07/03/26| 3|2026-07-03|26|2026|Jul|02|02|184| 2| 2|07|00"
                        + "|AM|am|02:00:05 AM|02:00|1783036805|05|02:00:05|5|26|27|5|26|07/03/26|02:00:05|26|2026|+0200|CEST"
            })
    void formatsEveryStrftimeSpecifierLikeTheCLibrary(long epochSecond, String expected) {
        StringBuilder format = new StringBuilder();
        for (char code : CODES.toCharArray()) {
            format.append(format.isEmpty() ? "%" : "|%").append(code);
        }
        assertThat(parse(format.toString()).format(epochSecond * 1_000_000, ROME, false))
                .isEqualTo(expected);
    }

    /** The expected values are the output of glibc's strftime for 2026-02-14 14:34:05 in India. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    %010Y  | "0000002026"
                    %3d    | "014"
                    %#a    | "SAT"
                    %#B    | "FEBRUARY"
                    %#p    | "pm"
                    %#P    | "pm"
                    %#Z    | "ist"
                    %#c    | "Sat Feb 14 14:34:05 2026"
                    %0#5a  | "00SAT"
                    %10z   | "         +0000000530"
                    %010z  | "000000000+0000000530"
                    %5e    | "   14"
                    %05e   | "00014"
                    %0l    | "02"
                    %5a    | "  Sat"
                    %12F   | "  2026-02-14"
                    %012X  | "000014:34:05"
                    %10R   | "     14:34"
                    %12s   | "  1771059845"
                    %020s  | "00000000001771059845"
                    %3EY   | "2026"
                    %3Oy   | "026"
                    %5%    | "    %"
                    %3h    | "Feb"
                    %1S    | "05"
                    %4j    | "0045"
                    %3#a   | "%3#a"
                    """)
    void appliesFlagsAndFieldWidthsLikeStrftime(String format, String expected) {
        TableZone india = ZoneTables.of(ZoneId.of("Asia/Kolkata"));
        assertThat(parse(format).format(1_771_059_845_000_000L, india, false)).isEqualTo(expected);
    }

    /** Nodes of release 0.3 pad with zeros, and all nodes of a cluster must issue the same value. */
    @ParameterizedTest
    @CsvSource({"2, '001771059845.0'", "3, '  1771059845.0'"})
    void keepsPaddingTimestampsWithZerosUntilClusterIsUpgraded(int level, String expected) {
        LockTable table = new LockTable(level, LockLimits.INITIAL, ROME, 1);
        SessionId session = new SessionId(0, 1);
        AcquireRequest request = new AcquireRequest(ResourceName.of("_t_%12s#f[1]"), LockMode.EX, 1, false, true, 0);
        table.apply(SessionCommands.open(session, 0));
        assertThat(table.apply(new SessionCommands().acquire(session, 1_771_059_845_000_000L, request)))
                .filteredOn(LockEffect.Granted.class::isInstance)
                .extracting(granted -> ((LockEffect.Granted) granted).element())
                .containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "%S, 1000000", "%c, 1000000", "%M, 60000000", "%R, 60000000", "%H, 3600000000", "%I, 3600000000",
        "#f, 100000", "%S#ff, 10000", "#fff, 1000", "#ffff, 100", "#fffff, 10", "%Y#ffffff, 1",
        "%d, 0", "S, 0", "%Y%m%d, 0", "%%S, 1000000"
    })
    void derivesResolutionFromSmallestTimeUnitInFormat(String format, long resolutionMicros) {
        assertThat(parse(format).resolutionMicros()).isEqualTo(resolutionMicros);
    }

    @ParameterizedTest
    @CsvSource({
        "%S#fff, 19.407",
        "#f, .4",
        "#ffffffX, .407999X",
        "#fffffff, .407999f",
        "#, #",
        "%Q%S, %Q19",
        "%, %",
        "%ES, 19",
        "%S\\:%M, 19\\:52",
        "%%%S, %19"
    })
    void truncatesFractionalSecondsAndPrintsUnknownFormatCodesLiterally(String format, String expected) {
        assertThat(parse(format).format(1_795_402_339_407_999L, ROME, false)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "%Y%m%d%H%M%S, true",
        "%c, true",
        "%s, true",
        "%y%j%T, true",
        "%F%I%M%S%p, true",
        "%F%H%M, true",
        "%F%H, true",
        "%S, false",
        "%H%M%S, false",
        "%F%I%M%S, false",
        "%Y%m%H%M%S, false",
        "%F%S, false",
        "%F%H%S, false",
        "%F%H%M#f, false",
        "%F%T#f, true"
    })
    void detectsWhetherFormatIncludesFullDateAndTime(String format, boolean complete) {
        assertThat(parse(format).isComplete()).isEqualTo(complete);
    }

    @ParameterizedTest
    @CsvSource({"%s, true", "%F%T%z, true", "%F%T, false", "%T%z, false", "%F%T%Z, false"})
    void detectsWhetherFormatIdentifiesUniquePointInTime(String format, boolean universal) {
        assertThat(parse(format).isUniversal()).isEqualTo(universal);
    }

    @Test
    void detectsFormatThatIsTooLong() {
        assertThat(isTooLong("%S".repeat(TimestampFormat.MAX_CODES))).isFalse();
        assertThat(isTooLong("%S".repeat(TimestampFormat.MAX_CODES + 1))).isTrue();
        assertThat(isTooLong("#f".repeat(TimestampFormat.MAX_CODES + 1))).isTrue();
        String literal = "x".repeat(MAX_LENGTH - 24);
        assertThat(isTooLong("%c" + literal)).isFalse();
        assertThat(isTooLong("%c" + literal + "x")).isTrue();
        assertThat(isTooLong("%" + MAX_LENGTH + "S")).isFalse();
        assertThat(isTooLong("%" + (MAX_LENGTH + 1) + "S")).isTrue();
        assertThat(isTooLong("%99999999999S")).isTrue();
        assertThat(isTooLong("%A".repeat(44))).isFalse();
        assertThat(isTooLong("%A".repeat(45))).isTrue();
    }

    @Test
    void formattedFieldsNeverExceedTheirMaximumLength() {
        for (char code : CODES.toCharArray()) {
            for (long day = 0; day < 400; day++) {
                String text = parse("%" + code).format((1_700_000_000 + day * 86_399) * 1_000_000, ROME, false);
                assertThat(text.length()).as("%%%s", code).isBetween(1, Strftime.maxLength(code, Strftime.Style.PLAIN));
            }
        }
    }

    @Test
    void timesWithSameFingerprintAreFormattedIdentically() {
        Seeds.checkEach(500, random -> {
            StringBuilder text = new StringBuilder();
            for (int codes = 1 + random.nextInt(3); codes > 0; codes--) {
                text.append('%').append(CODES.charAt(random.nextInt(CODES.length())));
            }
            TimestampFormat format = parse(text + (random.nextBoolean() ? "#ff" : ""));
            // Use times around the end of daylight saving time in 2024, which has the most edge cases.
            long base = 1_729_990_800_000_000L + random.nextInt(7200) * 1_000_000L - 3_600_000_000L;
            for (int i = 0; i < 200; i++) {
                long one = base + random.nextInt(1_000) * 10_000L * (random.nextBoolean() ? 1 : 360_000);
                long other = base + random.nextInt(1_000) * 10_000L * (random.nextBoolean() ? 1 : 360_000);
                if (format.fingerprint(one, ROME) == format.fingerprint(other, ROME)) {
                    seen.noteIf(one != other, "two times with one fingerprint");
                    assertThat(format.format(one, ROME, false))
                            .as("%s", text)
                            .isEqualTo(format.format(other, ROME, false));
                }
            }
        });
        seen.require("two times with one fingerprint");
    }

    @Test
    void timestampHashChangesOnlyWhenFormattedTextChanges() {
        String withoutZone = CODES.replace("z", "").replace("Z", "");
        Seeds.checkEach(500, random -> {
            StringBuilder text = new StringBuilder();
            for (int codes = 1 + random.nextInt(3); codes > 0; codes--) {
                text.append('%').append(withoutZone.charAt(random.nextInt(withoutZone.length())));
            }
            TimestampFormat format = parse(text + (random.nextBoolean() ? "#ff" : ""));
            long base = 1_729_990_800_000_000L + random.nextInt(7200) * 1_000_000L;
            for (int i = 0; i < 200; i++) {
                long other = base + random.nextInt(1_000) * 10_000L * (random.nextBoolean() ? 1 : 360_000);
                if (format.fingerprint(base, ROME) != format.fingerprint(other, ROME)) {
                    seen.note("different fingerprints");
                    assertThat(format.format(base, ROME, false))
                            .as("%s", text)
                            .isNotEqualTo(format.format(other, ROME, false));
                }
            }
        });
        seen.require("different fingerprints");
    }

    @Test
    void reportsHugeFormatAsTooLongWithoutParsingAllOfIt() {
        TimestampFormat format = parse("x%S".repeat(100_000));
        assertThat(format.isTooLong()).isTrue();
        assertThat(format.parts.size()).isEqualTo(2 * (TimestampFormat.MAX_CODES + 1));
    }

    private static boolean isTooLong(String format) {
        return parse(format).isTooLong();
    }

    private static TimestampFormat parse(String format) {
        return new TimestampFormat(format, MAX_LENGTH);
    }
}
