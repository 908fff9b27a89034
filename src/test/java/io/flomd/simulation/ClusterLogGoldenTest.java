package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.TableReplica;
import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Replays a recorded log and compares the table's checksum every few entries, to show that every JDK and every flomd
 * release builds the same table from it. {@code -Dgolden=write} records a new log. Needing that means that the table's
 * behaviour has changed, so old and new nodes would diverge.
 */
class ClusterLogGoldenTest {
    private static final Path FILE = Path.of("src/test/resources/golden/cluster-log.txt");
    private static final int ENTRIES = 300;
    private static final int SUMMED = 50;

    @Test
    void replayingRecordedLogYieldsRecordedChecksums() throws IOException {
        GoldenFiles.checkRecording(ClusterLogGoldenTest::replay, ClusterLogGoldenTest::rewrite);
    }

    private static void replay() throws IOException {
        TableReplica table = new TableReplica((command, effects) -> {});
        int sums = 0;
        for (String line : Files.readAllLines(FILE, StandardCharsets.US_ASCII)) {
            String[] words = line.split(" ", 2);
            if (words[0].equals("=")) {
                assertThat(Long.toHexString(table.checksum())).isEqualTo(words[1]);
                sums++;
            } else if (!words[0].equals("#")) {
                table.apply(Long.parseLong(words[0]), HexFormat.of().parseHex(words[1]));
            }
        }
        assertThat(sums).isEqualTo(ENTRIES / SUMMED);
    }

    private static void rewrite() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# Entries of a cluster's log, each behind its term, and checksums of the table after them.");
        TableReplica table = new TableReplica((command, effects) -> {});
        List<RaftDisk.Entry> log =
                new ClusterSimulation(new Random(4), 3, -1).run().log();
        for (RaftDisk.Entry entry : log.subList(0, ENTRIES)) {
            lines.add(entry.term() + " " + HexFormat.of().formatHex(entry.bytes()));
            table.apply(entry.term(), entry.bytes());
            if (lines.size() % (SUMMED + 1) == 0) {
                lines.add("= " + Long.toHexString(table.checksum()));
            }
        }
        Files.write(FILE, lines, StandardCharsets.US_ASCII);
    }
}
