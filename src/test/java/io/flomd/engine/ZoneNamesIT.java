package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.timestamp.TableZone;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares time zone abbreviations from 1970 to 2019 with those that the host's C library prints. The JDK and the host
 * may use different versions of the time zone database, so instants for which their offsets differ are skipped.
 */
@Tag("system")
@Tag("release")
class ZoneNamesIT {
    private static final Path ZONES = Path.of("/usr/share/zoneinfo");
    private static final long END_OF_2019 = 1_577_836_800L;
    private static final long STEP_SECONDS = 10 * 86_400L;

    /** The offset (such as +0100) and the abbreviation that the C library prints for an instant. */
    private record Shown(long second, String offset, String name) {}

    @Test
    void usesSameTimeZoneAbbreviationsAsDateCommand(@TempDir Path folder) throws Exception {
        SystemRequirements.requirePrograms("date");
        Path moments = folder.resolve("moments");
        Files.write(
                moments,
                LongStream.iterate(1_000, second -> second < END_OF_2019, second -> second + STEP_SECONDS)
                        .mapToObj(second -> "@" + second)
                        .toList());
        List<String> comparable = new ArrayList<>();
        List<String> different = new ArrayList<>();
        Map<String, String> wrong = new TreeMap<>();
        for (String id : ZoneId.getAvailableZoneIds()) {
            if (!Files.isRegularFile(ZONES.resolve(id))) {
                continue;
            }
            TableZone zone = ZoneTables.of(ZoneId.of(id));
            NavigableMap<Long, TableZone.Period> periods = new TreeMap<>();
            zone.periods().forEach(period -> periods.put(period.fromSecond(), period));
            boolean sameOffsets = true;
            for (Shown shown : shown(id, moments)) {
                TableZone.Period period = periods.floorEntry(shown.second).getValue();
                if (Integer.parseInt(shown.offset) != offset(period.offsetSeconds())) {
                    sameOffsets = false;
                } else if (!shown.name.equals(period.name())) {
                    wrong.putIfAbsent(id, shown + " but " + period);
                }
            }
            (sameOffsets ? comparable : different).add(id);
        }
        System.out.println("zones with the offsets of this machine: " + comparable.size()
                + ", with others (not comparable): " + different.size() + " " + different);
        assertThat(comparable.size()).isGreaterThan((comparable.size() + different.size()) * 4 / 5);
        wrong.keySet().removeAll(different);
        // A different version of the time zone database may have different abbreviations for a few past instants.
        int allowed = isOfTheReleaseOfTheList() ? 0 : comparable.size() / 20;
        System.out.println("zones with other names: " + wrong);
        assertThat(wrong).hasSizeLessThanOrEqualTo(allowed);
    }

    private static boolean isOfTheReleaseOfTheList() throws IOException {
        Path data = ZONES.resolve("tzdata.zi");
        if (!Files.isRegularFile(data)) {
            return false;
        }
        String release =
                Files.readAllLines(data, StandardCharsets.US_ASCII).get(0).replace("# version ", "");
        try (InputStream list = ZoneTables.class.getResourceAsStream("zone-names.txt")) {
            String text = new String(list.readAllBytes(), StandardCharsets.US_ASCII);
            return text.lines().findFirst().orElseThrow().endsWith("version " + release + ".");
        }
    }

    private static List<Shown> shown(String id, Path moments) throws IOException, InterruptedException {
        ProcessBuilder date = new ProcessBuilder("date", "-f", moments.toString(), "+%s %z %Z");
        date.environment().put("TZ", id);
        date.environment().put("LC_ALL", "C");
        Process process = date.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines()
                .map(line -> line.split(" "))
                .map(words -> new Shown(Long.parseLong(words[0]), words[1], words[2]))
                .toList();
    }

    /** Returns a UTC offset in the form hhmm as one number, such as -330 for -03:30. */
    private static int offset(int seconds) {
        return seconds / 3_600 * 100 + seconds / 60 % 60;
    }
}
