package io.flomd.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compiles and runs the load generators in {@code src/test/c}. The generators use so little CPU time that the server is
 * the bottleneck.
 */
final class LoadPrograms {
    private final Path folder;

    /** Compiles the programs into a temporary directory. */
    LoadPrograms() throws IOException, InterruptedException {
        folder = Files.createTempDirectory("flomd-load");
        for (String program : List.of("lock-load", "bare-server", "http-load")) {
            Process compiler = new ProcessBuilder("cc", "-O2", "-o", path(program), "src/test/c/" + program + ".c")
                    .inheritIO()
                    .start();
            if (compiler.waitFor() != 0) {
                throw new IOException("cc does not compile " + program);
            }
        }
    }

    /** Returns the path of a compiled program. */
    String path(String program) {
        return folder.resolve(program).toString();
    }

    /**
     * The result of one load run against one server. Times are in microseconds, and latencies are measured from request
     * to grant.
     *
     * @param perSecond locks acquired and released per second
     * @param cpu the server's CPU time per lock
     * @param allocatedBytes the server's heap allocation per lock, or 0 if it is unknown
     */
    record Figures(double perSecond, double median, double p99, double p999, double cpu, double allocatedBytes) {}

    /**
     * Runs {@code lock-load} against a server.
     *
     * @param shape the NAMES, CONNECTIONS and BATCH arguments of {@code lock-load}
     */
    Figures measure(LoadTarget target, String shape, double seconds) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(path("lock-load"), String.valueOf(target.port()), target.protocol()));
        command.addAll(List.of(shape.split(" ")));
        command.add(String.valueOf(seconds));
        long allocated = target.allocatedBytes();
        long cpu = target.cpuMicros();
        Process load = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String[] output = new String(load.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                .strip()
                .split(" ");
        double cycles = Double.parseDouble(output[5]);
        return new Figures(
                Double.parseDouble(output[0]),
                Double.parseDouble(output[1]),
                Double.parseDouble(output[2]),
                Double.parseDouble(output[3]),
                (target.cpuMicros() - cpu) / cycles,
                (target.allocatedBytes() - allocated) / cycles);
    }

    /**
     * The result of one HTTP load run.
     *
     * @param count the total number of responses, including the warm-up
     * @param cpuMicros the server's CPU time per request
     */
    record Answers(double perSecond, double count, double cpuMicros) {}

    /** Runs {@code http-load} against a server. See that program for the values of {@code what}. */
    Answers ask(LoadTarget target, String what, int connections, double seconds) throws IOException {
        long cpu = target.cpuMicros();
        Process load = new ProcessBuilder(
                        path("http-load"),
                        String.valueOf(target.port()),
                        what,
                        String.valueOf(connections),
                        String.valueOf(seconds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String[] output = new String(load.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                .strip()
                .split(" ");
        double count = Double.parseDouble(output[1]);
        return new Answers(Double.parseDouble(output[0]), count, (target.cpuMicros() - cpu) / count);
    }
}
