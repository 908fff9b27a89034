package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the manual and the matrix agree. */
class FailureTableTest {
    @Test
    void manualHasExactlyTheRowsThatCellsDerive() throws IOException {
        List<String> documented = Files.readAllLines(Path.of("src/docs/guarantees.md")).stream()
                .dropWhile(line -> !line.startsWith("| Failure |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .toList();
        List<String> derived = Cell.all().stream()
                .flatMap(cell -> cell.clients().stream()
                        .filter(client -> client != Client.ONCE_PER)
                        .map(client -> FailureTable.line(cell, client)))
                .distinct()
                .toList();
        assertThat(documented).containsExactlyInAnyOrderElementsOf(derived);
    }

    @Test
    void manualHasTheTimesOfScheduledJobs() {
        assertThat(Path.of("src/docs/guarantees.md"))
                .content(StandardCharsets.UTF_8)
                .contains("| stops within %d s | is recorded as lost within %d s |"
                        .formatted(Timers.RUN_SILENT_STOP / 1_000, Timers.RUN_LEASE / 1_000));
    }

    @Test
    void clientTimersAreDefaultsOfCommand() {
        assertThat(Path.of("src/docs/flom.md"))
                .content(StandardCharsets.UTF_8)
                .contains(
                        "TERM and KILL. Default: " + Timers.KILL_AFTER / 1_000 + "s.",
                        "its TTL (" + Timers.SESSION / 1_000 + "s if omitted)");
    }
}
