package io.flomd.simulation;

import io.flomd.simulation.ClientConversation.Outcome;
import io.flomd.simulation.ClusterSimulation.Event;
import io.flomd.simulation.RaftDisk.Entry;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a cluster can continue from a log that was written by a release without table levels, while random faults
 * occur.
 */
class OldLogCompatibilityTest {
    private static final Path LOG = Path.of("src/test/resources/golden/cluster-log-level-1.txt");
    private static final int SIMULATIONS = 20;

    private final Occurrences seen = new Occurrences();

    @Test
    void clusterStaysConsistentWhenStartedFromRaftLogOfOlderRelease() throws IOException {
        List<Entry> log = Files.readAllLines(LOG, StandardCharsets.US_ASCII).stream()
                .filter(line -> line.matches("\\d+ .*"))
                .map(line -> line.split(" "))
                .map(words -> new Entry(Long.parseLong(words[0]), HexFormat.of().parseHex(words[1])))
                .toList();
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, -1).continueLog(log).run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }
}
