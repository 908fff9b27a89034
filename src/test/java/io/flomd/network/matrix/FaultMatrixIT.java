package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.OperatingSystemMXBean;
import io.flomd.network.PackagedService;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks the table of failures in guarantees.md against the jobs of real clients. testing.md lists the options. */
@Tag("system")
class FaultMatrixIT {
    private static final String FIXED_PART = String.join(
            "|",
            "three-nodes/direct/follower-loses-power/holding",
            "three-nodes/direct/leader-disk-hangs/holding",
            "jar/direct/upgrade/holding",
            "one-node/proxy/proxy-dies/holding",
            "in-memory/direct/client-killed/holding");

    private static final String SELECTION = System.getProperty("matrix", FIXED_PART);
    private static final int ROUNDS = Integer.getInteger("matrix.rounds", 1);
    private static final long SEED = Long.getLong("seed", System.currentTimeMillis());

    /** The memory that the servers and clients of a trial need on average. */
    private static final long TRIAL_BYTES = 2L << 30;

    private final ExecutorService trials = Executors.newFixedThreadPool(parallelTrials());
    private final Cores cores = new Cores();
    private final Map<Verdict.Kind, Integer> totals = new EnumMap<>(Verdict.Kind.class);
    private Programs programs;

    @TempDir
    private Path root;

    private static int parallelTrials() {
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        return Integer.getInteger("matrix.trials", (int) Math.max(1, memory / TRIAL_BYTES));
    }

    @AfterEach
    void stopTrials() {
        trials.shutdownNow();
        System.out.println("Cells by their verdict: " + totals);
    }

    @TestFactory
    Stream<DynamicTest> jobsBehaveAsPromisedAfterFault() throws IOException {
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
                "setpriv",
                "unshare",
                "fallocate");
        Pattern selection = Pattern.compile(SELECTION.equals("all") ? ".*" : SELECTION);
        List<Cell> cells = Cell.all().stream()
                .filter(cell -> selection.matcher(cell.name()).find())
                .toList();
        assertThat(cells).as("the cells that match -Dmatrix=%s", SELECTION).isNotEmpty();
        assertThat(ROUNDS).as("-Dmatrix.rounds").isPositive();
        programs = new Programs(Files.createDirectory(root.resolve("programs")));
        if (PackagedService.IS_OTHER_BUILD) {
            requireControlsToPass(cells);
        }
        List<DynamicTest> tests = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            start(cells, SEED + round)
                    .forEach((cell, verdict) -> tests.add(DynamicTest.dynamicTest(cell.name(), () -> {
                        totals.merge(verdict.join().kind(), 1, Integer::sum);
                        verdict.join().requirePassed();
                    })));
        }
        return tests.stream();
    }

    /** A failure of another build says something about the fault only if the same cell passes without the fault. */
    private void requireControlsToPass(List<Cell> cells) {
        List<Cell> controls = cells.stream().map(Cell::control).distinct().toList();
        List<String> failures = start(controls, SEED).values().stream()
                .map(CompletableFuture::join)
                .filter(verdict -> verdict.kind() != Verdict.Kind.PASSED)
                .map(Verdict::report)
                .toList();
        if (!failures.isEmpty()) {
            throw new IllegalStateException("No cell was tested, because the build in " + PackagedService.JARS
                    + " fails without any fault:\n" + String.join("\n", failures));
        }
    }

    private Map<Cell, CompletableFuture<Verdict>> start(List<Cell> cells, long seed) {
        Map<Cell, CompletableFuture<Verdict>> verdicts = new LinkedHashMap<>();
        for (Plan plan : Plan.of(cells)) {
            CompletableFuture<Map<Cell, Verdict>> trial = CompletableFuture.supplyAsync(() -> run(plan, seed), trials);
            plan.cells().forEach(cell -> verdicts.put(cell, trial.thenApply(all -> all.get(cell))));
        }
        return verdicts;
    }

    private Map<Cell, Verdict> run(Plan plan, long seed) {
        try {
            Map<Cell, Verdict> verdicts =
                    new Trial(plan, seed, programs, cores).run(Files.createTempDirectory(root, ""));
            verdicts.forEach(
                    (cell, verdict) -> System.out.println(verdict.kind() + " " + cell.name() + " " + verdict.report()));
            return verdicts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
