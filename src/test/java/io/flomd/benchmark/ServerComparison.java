package io.flomd.benchmark;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compares the throughput of two builds of the server. Two processes of the same jar can differ by several percent,
 * because the JIT compiler optimizes them differently. The comparison is therefore repeated with new pairs of processes
 * ({@code -Dpairs=5}), and the result is the median of the ratios.
 *
 * <p>Usage: {@code ServerComparison old.jar new.jar [rounds [argument for the old server]...]}
 */
public final class ServerComparison {
    private static final int PAIRS = Integer.getInteger("pairs", 5);
    private static final int WAITERS = 64;

    private final Map<String, List<Double>> ratios = new LinkedHashMap<>();
    private final int rounds;

    private ServerComparison(int rounds) {
        this.rounds = rounds;
    }

    public static void main(String[] arguments) throws Exception {
        ServerComparison comparison = new ServerComparison(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 9);
        String[] ofOld = arguments.length > 3 ? Arrays.copyOfRange(arguments, 3, arguments.length) : new String[0];
        for (int pair = 0; pair < PAIRS; pair++) {
            try (ServerProcess before = new ServerProcess(arguments[0], ofOld);
                    ServerProcess after = new ServerProcess(arguments[1])) {
                comparison.compare(before.lockPort(), after.lockPort());
            }
        }
        comparison.ratios.forEach((load, all) -> System.out.printf(
                Locale.ROOT,
                "%-30s new / old %.3f (%.3f to %.3f)%n",
                load,
                SideBySide.median(all, ratio -> ratio),
                Collections.min(all),
                Collections.max(all)));
    }

    private void compare(int oldPort, int newPort) throws Exception {
        // Run the heavier load first, so that the JIT compiler has warmed up both servers before a single connection is
        // measured.
        for (int connections : new int[] {64, 1}) {
            try (LoadClient old = new LoadClient(oldPort, connections, null);
                    LoadClient now = new LoadClient(newPort, connections, null)) {
                measure(
                        "lock+unlock, connections: " + connections,
                        connections,
                        old::lockAndUnlock,
                        now::lockAndUnlock);
            }
        }
        try (LoadClient old = new LoadClient(oldPort, WAITERS + 1, "handoff");
                LoadClient now = new LoadClient(newPort, WAITERS + 1, "handoff")) {
            old.lineUp();
            now.lineUp();
            measure("hand-off, " + WAITERS + " waiting", 1, old::handOn, now::handOn);
        }
    }

    private void measure(String load, int locksPerRun, SideBySide.Work old, SideBySide.Work now) throws Exception {
        ratios.computeIfAbsent(load, key -> new ArrayList<>())
                .add(SideBySide.compare(load, rounds, locksPerRun, old, now));
    }
}
