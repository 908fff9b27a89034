package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Checks the table of failures in guarantees.md against the jobs of real clients. testing.md lists the options. */
@Tag("system")
class FaultMatrixIT {
    private static final String FIXED_PART = String.join(
            "|",
            "three-nodes/direct/follower-loses-power/holding",
            "three-nodes/direct/leader-disk-hangs/holding",
            "one-node/direct/disk-pauses/holding",
            "one-node/proxy/proxy-dies/holding",
            "in-memory/direct/client-killed/holding");

    private static final String SELECTION = System.getProperty("matrix", FIXED_PART);
    private static final int ROUNDS = Integer.getInteger("matrix.rounds", 1);
    private static final long SEED = Long.getLong("seed", System.currentTimeMillis());

    /** Cells wait in parallel, but only one at a time starts its processes, because that takes all cores. */
    private final Object starting = new Object();

    @TestFactory
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> jobsBehaveAsPromisedAfterFault(@TempDir Path root) throws IOException {
        SystemRequirements.requireNamespaces(
                "ip",
                "bridge",
                "ss",
                "sysctl",
                "nft",
                "curl",
                "haproxy",
                "gcc",
                "python3",
                "node",
                "mount",
                "fallocate");
        Pattern selection = Pattern.compile(SELECTION.equals("all") ? ".*" : SELECTION);
        List<Cell> cells = Cell.all().stream()
                .filter(cell -> selection.matcher(cell.name()).find())
                .toList();
        assertThat(cells).as("the cells that match -Dmatrix=%s", SELECTION).isNotEmpty();
        assertThat(ROUNDS).as("-Dmatrix.rounds").isPositive();
        Programs programs = new Programs(Files.createDirectory(root.resolve("programs")));
        return IntStream.range(0, ROUNDS)
                .boxed()
                .flatMap(round -> cells.stream()
                        .map(cell ->
                                DynamicTest.dynamicTest(cell.name(), () -> run(cell, SEED + round, programs, root))));
    }

    private void run(Cell cell, long seed, Programs programs, Path root) throws IOException {
        String options = "-Dmatrix=" + cell.name() + " -Dseed=" + seed;
        Path folder = Files.createTempDirectory(root, "");
        Deployment site = null;
        try {
            Trial trial;
            synchronized (starting) {
                site = new Deployment(cell, folder, programs);
                trial = new Trial(cell, site, programs, folder);
                trial.lineUp();
                trial.strike(new Random(options.hashCode()));
            }
            trial.watch();
            evaluate(trial, options);
        } finally {
            if (site != null) {
                site.close();
            }
        }
    }

    private static void evaluate(Trial trial, String options) {
        String report = options + "\n" + trial.describe();
        System.out.println(report);
        assertThat(trial.serverViolations().isEmpty() && trial.findings().isEmpty())
                .withFailMessage(() -> report + "\n" + trial.output())
                .isTrue();
    }
}
