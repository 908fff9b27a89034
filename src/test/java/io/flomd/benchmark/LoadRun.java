package io.flomd.benchmark;

import io.flomd.benchmark.LoadPrograms.Figures;
import io.netty.channel.uring.IoUring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/**
 * Measures the lock throughput over loopback, and compares it with Redis and with a baseline server that only sends a
 * fixed response. It prints a table in which each number is the median of all rounds. All servers keep running and are
 * measured alternately, so that background load affects them equally. The load generator and the baseline server are
 * compiled from {@code src/test/c}.
 *
 * <p>Usage: {@code LoadRun flomd.jar [TABLE [rounds [seconds [word]]]]}. If a word is given, only the workloads whose
 * title contains it are measured.
 */
public final class LoadRun {
    /** The workloads by title, each given as the NAMES, CONNECTIONS and BATCH arguments of {@code lock-load}. */
    private static final Map<String, String> SHAPES = new LinkedHashMap<>();

    static {
        SHAPES.put("1 connection, own lock", "own 1 1");
        SHAPES.put("16 connections, own locks", "own 16 1");
        SHAPES.put("64 connections, own locks", "own 64 1");
        SHAPES.put("1,000 connections, own locks", "own 1000 1");
        SHAPES.put("64 connections, 16 locks per write", "own 64 16");
        SHAPES.put("4 clients, a connection per lock", "fresh 4 1");
        SHAPES.put("4 connections, one lock", "hot 4 1");
        SHAPES.put("64 connections, one lock", "hot 64 1");
        SHAPES.put("64 connections, 9 of 10 read, Zipf", "readers 64 1");
        SHAPES.put("64 connections, leaves of one tree", "paths 64 1");
        SHAPES.put("64 connections, units of one pool", "pool 64 1");
    }

    /** After this many locks, the JIT compiler has done most of its work. */
    private static final int WARM_UP_LOCKS = 300_000;

    private static final String QUICKEST = "own 64 16";

    private final LoadPrograms programs = new LoadPrograms();
    private final int rounds;
    private final double seconds;

    private LoadRun(int rounds, double seconds) throws IOException, InterruptedException {
        this.rounds = rounds;
        this.seconds = seconds;
    }

    public static void main(String[] arguments) throws Exception {
        String table = arguments.length > 1 ? arguments[1] : "servers";
        int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 5;
        LoadRun run = new LoadRun(rounds, arguments.length > 3 ? Double.parseDouble(arguments[3]) : 1);
        List<LoadTarget> targets = new ArrayList<>();
        Path folder = Files.createTempDirectory("flomd-load");
        try {
            switch (table) {
                case "servers" -> {
                    InstalledRelease release = InstalledRelease.of(Path.of(arguments[0]), folder.resolve("flomd"));
                    targets.add(LoadTarget.installed("flomd, no lease", "flom", release));
                    targets.add(LoadTarget.installed("flomd, lease", "leases", release));
                    targets.addAll(LoadTarget.redis("Redis"));
                    targets.add(LoadTarget.installed(
                            "flomd, lease, on disk",
                            "leases",
                            release,
                            "--flom.cluster.data-directory=" + folder.resolve("data")));
                    targets.addAll(LoadTarget.redis(
                            "Redis, on disk",
                            "--appendonly",
                            "yes",
                            "--appendfsync",
                            "always",
                            "--dir",
                            folder.toString()));
                }
                case "transports" -> {
                    targets.add(LoadTarget.ceiling(run.programs));
                    targets.add(LoadTarget.flomd("flomd", "flom", arguments[0]));
                    if (IoUring.isAvailable()) {
                        targets.add(LoadTarget.flomd(
                                "flomd with io_uring", "flom", arguments[0], "--flom.server.transport=io_uring"));
                    }
                }
                case "loops" -> {
                    for (int loops = 1; loops <= 4; loops++) {
                        targets.add(LoadTarget.flomd(
                                loops + " event loops", "flom", arguments[0], "--flom.server.event-loops=" + loops));
                    }
                }
                case "extras" -> {
                    targets.add(
                            LoadTarget.flomd("bare", "flom", arguments[0], "--management.metrics.enable.flom=false"));
                    targets.add(LoadTarget.flomd("meters", "flom", arguments[0]));
                    targets.add(LoadTarget.flomd(
                            "meters, rules, tokens",
                            "tokens",
                            arguments[0],
                            "--flom.access.rules=deny what=lock resource=secret"));
                }
                default -> throw new IllegalArgumentException(table + " is not servers, transports, loops or extras");
            }
            for (LoadTarget target : targets) {
                run.warmUp(target);
            }
            String word = arguments.length > 4 ? arguments[4] : table.equals("servers") ? "" : "own";
            run.print(
                    targets,
                    SHAPES.keySet().stream()
                            .filter(shape -> shape.contains(word))
                            .toList());
        } finally {
            for (LoadTarget target : targets) {
                target.close();
            }
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    private void warmUp(LoadTarget target) throws IOException {
        for (double locks = 0; target.isJava() && locks < WARM_UP_LOCKS; ) {
            locks += programs.measure(target, QUICKEST, 1).perSecond();
        }
    }

    private void print(List<LoadTarget> targets, List<String> shapes) throws Exception {
        System.out.println("| what | server | locks/s | of the first | median | p99 | p99.9 | CPU | garbage |");
        System.out.println("|---|---|---|---|---|---|---|---|---|");
        for (String shape : shapes) {
            Map<LoadTarget, List<Figures>> all = new LinkedHashMap<>();
            for (int round = -1; round < rounds; round++) {
                for (LoadTarget target : targets) {
                    boolean comparable = !target.protocol().equals("redis")
                            || SHAPES.get(shape).matches("own .*");
                    if (comparable && round >= 0) {
                        all.computeIfAbsent(target, key -> new ArrayList<>())
                                .add(programs.measure(target, SHAPES.get(shape), seconds));
                    } else if (comparable && target.isJava()) {
                        // Warm up again, because the JIT compiler may have to recompile code that it optimized for
                        // another workload.
                        programs.measure(target, SHAPES.get(shape), seconds);
                    }
                }
            }
            double first = SideBySide.median(all.get(targets.get(0)), Figures::perSecond);
            all.forEach((target, figures) -> System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %,.0f | %.2f | %.0f µs | %.0f µs | %.0f µs | %.1f µs | %s |%n",
                    shape,
                    target.name(),
                    SideBySide.median(figures, Figures::perSecond),
                    SideBySide.median(figures, Figures::perSecond) / first,
                    SideBySide.median(figures, Figures::median),
                    SideBySide.median(figures, Figures::p99),
                    SideBySide.median(figures, Figures::p999),
                    SideBySide.median(figures, Figures::cpu),
                    target.isJava() && LoadTarget.COUNTS_GARBAGE
                            ? Math.round(SideBySide.median(figures, Figures::allocatedBytes)) + " B"
                            : ""));
        }
    }
}
