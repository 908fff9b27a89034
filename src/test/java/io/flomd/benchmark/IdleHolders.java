package io.flomd.benchmark;

import io.flomd.benchmark.LoadPrograms.Figures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures the cost of idle clients that hold a lock. It prints the memory per holder, and the latency of 100 active
 * clients with and without the holders.
 *
 * <p>Usage: {@code IdleHolders flomd.jar [holders]}
 */
public final class IdleHolders {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final String ACTIVE = "own 100 1";
    private static final int ROUNDS = 5;

    private IdleHolders() {}

    public static void main(String[] arguments) throws Exception {
        int holders = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 9_900;
        LoadPrograms programs = new LoadPrograms();
        try (LoadTarget server =
                LoadTarget.flomd("flomd", "flom", arguments[0], "--flom.server.max-connections=" + (holders + 1_000))) {
            double alone = p99(programs, server);
            long heapBytes = liveHeapBytes(server);
            long residentBytes = server.residentBytes();
            try (LoadClient idle = new LoadClient(server.port(), holders, null)) {
                idle.lineUp();
                System.out.printf(
                        "%,d holders: %,d bytes of heap and %,d bytes of resident memory for each%n",
                        holders,
                        (liveHeapBytes(server) - heapBytes) / holders,
                        (server.residentBytes() - residentBytes) / holders);
                System.out.printf(
                        "p99 of 100 active clients: %.0f us without them, %.0f us beside them%n",
                        alone, p99(programs, server));
            }
        }
    }

    private static double p99(LoadPrograms programs, LoadTarget server) throws IOException {
        List<Figures> figures = new ArrayList<>();
        programs.measure(server, ACTIVE, 3);
        for (int round = 0; round < ROUNDS; round++) {
            figures.add(programs.measure(server, ACTIVE, 1));
        }
        figures.sort(Comparator.comparingDouble(Figures::p99));
        return figures.get(ROUNDS / 2).p99();
    }

    /** Returns the size of the live objects after a garbage collection. */
    private static long liveHeapBytes(LoadTarget server) throws IOException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        String.valueOf(server.pid()),
                        "GC.class_histogram")
                .start();
        String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher total = TOTAL.matcher(histogram);
        if (!total.find()) {
            throw new IOException("no total in " + histogram);
        }
        return Long.parseLong(total.group(1));
    }
}
