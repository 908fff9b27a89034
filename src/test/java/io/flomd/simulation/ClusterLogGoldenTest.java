package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.LogReplay;
import io.flomd.cluster.RandomLog;
import io.flomd.table.LockTable;
import io.flomd.testing.GoldenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays recorded logs and compares checksums, to show that every JDK and every flomd release builds the same
 * replicated state from them. From table level 5 on, the rules for lost and stopping nodes depend on the table level,
 * so each needs its own log, which {@code -Dgolden=write} creates.
 */
class ClusterLogGoldenTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden");
    private static final int ENTRIES = 700;

    @Test
    void replayingLogOfSimulatedClusterYieldsRecordedChecksums() throws IOException {
        List<String> lines = Files.readAllLines(FOLDER.resolve("cluster-log.txt"));
        assertThat(checksums(LogReplay.withChecksums(lines))).hasSize(6).isEqualTo(checksums(lines));
    }

    static IntStream levels() {
        return IntStream.rangeClosed(5, LockTable.NEWEST_LEVEL);
    }

    @ParameterizedTest
    @MethodSource("levels")
    void replayingLogOfTableLevelYieldsRecordedChecksums(int level) throws IOException {
        Path file = FOLDER.resolve("cluster-log-level-" + level + ".txt");
        GoldenFiles.checkRecording(
                file, LogReplay::withChecksums, () -> RandomLog.generate(new Random(level), level, ENTRIES));
        assertThat(checksums(Files.readAllLines(file))).hasSize(ENTRIES);
    }

    private static List<String> checksums(List<String> lines) {
        return lines.stream().filter(line -> line.startsWith("=")).toList();
    }
}
