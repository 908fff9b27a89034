package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.WriteFailureTrial.Phase;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails the calls that change a data directory, one in each {@link WriteFailureTrial}. {@code -Dwrites=all} runs all
 * faults instead of the fixed part, and {@code -Dwrites=REGEX} runs those whose names contain a match. On an idle
 * machine, {@code -Dwrites.clusters=N} runs N clusters for each phase instead of one.
 */
@Tag("system")
@Tag("together")
class WriteFailuresIT {
    /**
     * One fault for each kind of damage that plain Ratis leaves behind, and power failures after all kinds of write.
     */
    private static final List<String> FIXED_PART = List.of(
            "SINGLE_RESTART LASTING 1 write /raft/N/current/raft-meta.draft",
            "SINGLE_RESTART LASTING 1 write /raft/N/current/raft-meta.conf.tmp",
            "SINGLE_WORK LASTING 1 write /raft/N/current/log_inprogress_N",
            "SINGLE_WORK ONCE 1 delete /raft/N/current/log_N",
            "SINGLE_FIRST_START POWER_LOSS 2 sync /raft/N/current/log_inprogress_N",
            "SINGLE_WORK POWER_LOSS 1 delete /raft/N/current/log_N",
            "SINGLE_WORK CRASH_THEN_POWER_LOSS 1 sync /raft/N/current/log_inprogress_N",
            "SNAPSHOT_FROM_LEADER POWER_LOSS 1 delete /raft/N/current/log_N",
            "SNAPSHOT_FROM_LEADER LASTING 1 rename /raft/N/sm",
            "SNAPSHOT_FROM_LEADER CRASH 1 rename /raft/N/current/log_inprogress_N");

    @TempDir
    private Path folder;

    @Test
    void servesAgainWithAllAcknowledgedDataAfterEachFailure() {
        SystemRequirements.requireNamespaces("ip", "sysctl", "gcc");
        String selection = System.getProperty("writes");
        List<String> results = selection == null
                ? run(
                        "(" + String.join("|", FIXED_PART) + ")$",
                        FIXED_PART.stream()
                                .map(fault -> fault.substring(0, fault.indexOf(' ')))
                                .distinct())
                : run(
                        selection.equals("all") ? "." : selection,
                        Stream.of(Phase.values()).flatMap(WriteFailuresIT::copies));

        assertThat(results)
                .filteredOn(line -> line.startsWith(WriteFailures.FAILED))
                .isEmpty();
        long passed = results.stream()
                .filter(line -> line.startsWith(WriteFailures.PASSED))
                .count();
        assertThat(passed).isGreaterThanOrEqualTo(selection == null ? FIXED_PART.size() : 1);
    }

    /** Names a phase once for each of its trials that run at the same time. Clusters wait much longer for elections. */
    private static Stream<String> copies(Phase phase) {
        return Stream.generate(phase::name).limit(phase.nodes == 1 ? 1 : Integer.getInteger("writes.clusters", 1));
    }

    private List<String> run(String faults, Stream<String> phases) {
        Path library = folder.resolve("failing-disk.so");
        Commands.run(List.of("gcc", "-shared", "-fPIC", "-o", library.toString(), "src/test/c/failing-disk.c"));
        List<String> command = new ArrayList<>(List.of("env", "LD_PRELOAD=" + library, Jvm.program(), "-Xmx1g"));
        command.addAll(Jvm.SHORT_LIVED);
        command.add("-Djava.util.concurrent.ForkJoinPool.common.parallelism=16");
        command.add("-Dlog=" + System.getProperty("log", "OFF"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), WriteFailures.class.getName()));
        command.addAll(List.of(folder.toString(), faults));
        phases.forEach(command::add);
        try (NetworkNamespaces namespaces = new NetworkNamespaces();
                RunningProcess trials = namespaces.host("disks").start(command.toArray(new String[0]))) {
            trials.await("its last line", Duration.ofHours(1), WriteFailures.END::equals);
            System.out.println(trials.text());
            return trials.text().lines().toList();
        }
    }
}
