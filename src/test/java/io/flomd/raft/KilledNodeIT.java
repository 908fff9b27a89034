package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.RunningProcess;
import io.flomd.raft.storage.SnapshotFile;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a node repeatedly while it writes several snapshots per second. {@code -Dkills} sets the number of kills. */
@Tag("slow")
class KilledNodeIT {
    private static final int KILLS = Integer.getInteger("kills", 4);
    private static final Duration LIMIT = Duration.ofMinutes(5);
    /** The minimum number of entries per run. The node writes a snapshot every few hundred entries. */
    private static final int MIN_ENTRIES = 500;

    private static final int MORE_ENTRIES = 2_000;

    @TempDir
    private Path directory;

    @Test
    void keepsAcknowledgedEntriesAndValidSnapshotsWhenNodeIsKilled() throws Exception {
        Random random = new Random(4711);
        int port = FreePorts.one();
        long[] acknowledged = new long[CountingNode.THREADS];
        for (int kill = 0; kill < KILLS; kill++) {
            try (RunningProcess node = start(port)) {
                long[] found = await(node, CountingNode.BEGINS, 0);
                for (int thread = 0; thread < found.length; thread++) {
                    assertThat(found[thread])
                            .as("thread %d after %d kills", thread, kill)
                            .isGreaterThanOrEqualTo(acknowledged[thread]);
                }
                await(
                        node,
                        CountingNode.ACKNOWLEDGED,
                        LongStream.of(found).sum() + MIN_ENTRIES + random.nextInt(MORE_ENTRIES));
                node.close();
                acknowledged = node.text()
                        .lines()
                        .filter(line -> isNumbers(line, CountingNode.ACKNOWLEDGED))
                        .reduce((earlier, later) -> later)
                        .map(KilledNodeIT::numbers)
                        .orElseThrow();
            }
            assertSnapshotsAreWhole();
        }
    }

    private RunningProcess start(int port) {
        return RunningProcess.start(
                "the node",
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CountingNode.class.getName(),
                        directory.resolve("n1").toString(),
                        Integer.toString(port)));
    }

    /**
     * Waits until the node prints a line of counters that starts with {@code kind} and adds up to at least {@code sum}.
     * Returns those counters.
     */
    private static long[] await(RunningProcess node, String kind, long sum) {
        return numbers(node.await(
                        kind + " numbers with the sum " + sum,
                        LIMIT,
                        line -> isNumbers(line, kind)
                                && LongStream.of(numbers(line)).sum() >= sum)
                .text());
    }

    private static boolean isNumbers(String line, String kind) {
        return line.startsWith(kind) && line.endsWith(" .");
    }

    private static long[] numbers(String line) {
        return Stream.of(line.split(" "))
                .filter(word -> word.matches("\\d+"))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private void assertSnapshotsAreWhole() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> snapshots = files.filter(
                            file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .toList();
            assertThat(snapshots).hasSizeBetween(1, 3).allSatisfy(snapshot -> {
                Path digest = snapshot.resolveSibling(snapshot.getFileName() + ".md5");
                assertThat(digest)
                        .hasContent(SnapshotFile.check(snapshot, null) + " *" + snapshot.getFileName() + "\n");
            });
        }
    }
}
