package io.flomd.benchmark;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Measures how much the starter adds to the startup time of a Spring Boot application that takes no locks. The
 * application is started alternately with and without the starter.
 *
 * <p>Usage: {@code StarterCost lib [runs]}, where {@code lib} is the library directory created by {@code java
 * -Djarmode=tools -jar application.jar extract}.
 */
public final class StarterCost {
    private static final int WARM_UP_RUNS = 2;

    private StarterCost() {}

    /**
     * The elapsed time of one start, and the CPU time of its main thread. The CPU time is more reliable on a busy
     * machine.
     */
    private record Start(double millis, double cpuMillis) {}

    public static void main(String[] arguments) throws Exception {
        int runs = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 21;
        Path classes = Files.createTempDirectory("flomd-starter");
        copyApplication(classes);
        List<Path> libraries;
        try (Stream<Path> files = Files.list(Path.of(arguments[0]))) {
            libraries = files.sorted().toList();
        }
        String with = classPath(classes, libraries);
        String without = classPath(
                classes,
                libraries.stream()
                        .filter(file -> !file.getFileName().toString().startsWith("flomd-"))
                        .toList());
        List<Start> old = new ArrayList<>();
        List<Start> now = new ArrayList<>();
        for (int i = -WARM_UP_RUNS; i < runs; i++) {
            // Alternate which variant runs first.
            Start first = start(i % 2 == 0 ? without : with);
            Start second = start(i % 2 == 0 ? with : without);
            if (i >= 0) {
                old.add(i % 2 == 0 ? first : second);
                now.add(i % 2 == 0 ? second : first);
            }
        }
        print("without the starter", old);
        print("with the starter", now);
    }

    private static void print(String what, List<Start> starts) {
        System.out.printf(
                "%-20s %5.0f ms (least %.0f), of a processor %5.0f ms (least %.0f): medians of %d%n",
                what,
                SideBySide.median(starts, Start::millis),
                least(starts, Start::millis),
                SideBySide.median(starts, Start::cpuMillis),
                least(starts, Start::cpuMillis),
                starts.size());
    }

    private static double least(List<Start> starts, ToDoubleFunction<Start> figure) {
        return starts.stream().mapToDouble(figure).min().orElseThrow();
    }

    private static String classPath(Path classes, List<Path> libraries) {
        return Stream.concat(Stream.of(classes), libraries.stream())
                .map(Path::toString)
                .reduce((one, other) -> one + File.pathSeparator + other)
                .orElseThrow();
    }

    /**
     * Copies only the application class, because the directory that it comes from also contains other flomd classes.
     */
    private static void copyApplication(Path classes) throws IOException {
        String name = SmallBoot.class.getName().replace('.', '/') + ".class";
        Path target = classes.resolve(name);
        Files.createDirectories(target.getParent());
        try (InputStream bytes = SmallBoot.class.getResourceAsStream("/" + name)) {
            Files.copy(bytes, target);
        }
    }

    private static Start start(String classPath) throws IOException {
        long begin = System.nanoTime();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        classPath,
                        SmallBoot.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader lines = process.inputReader()) {
            String line = lines.readLine();
            while (line != null && !line.startsWith(SmallBoot.STARTED)) {
                line = lines.readLine();
            }
            if (line == null) {
                throw new IOException("the application did not start");
            }
            return new Start(
                    (System.nanoTime() - begin) / 1e6,
                    Long.parseLong(line.substring(SmallBoot.STARTED.length())) / 1e6);
        } finally {
            process.destroyForcibly();
        }
    }
}
