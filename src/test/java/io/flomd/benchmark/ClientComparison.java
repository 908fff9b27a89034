package io.flomd.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleUnaryOperator;
import org.springframework.util.FileSystemUtils;

/**
 * Compares the Java library and the installed {@code flom} of two builds, against one server in memory.
 *
 * <p>Usage: {@code ClientComparison old.jar new.jar [rounds]}, where each jar is the {@code target/flomd.jar} of a
 * checkout. The new build provides the server.
 */
public final class ClientComparison {
    private static final double SECONDS = 0.4;
    private static final double WARM_UP_SECONDS = 6;

    private ClientComparison() {}

    public static void main(String[] arguments) throws Exception {
        Path old = Path.of(arguments[0]).toAbsolutePath();
        Path now = Path.of(arguments[1]).toAbsolutePath();
        int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 21;
        Path folder = Files.createTempDirectory("flomd-clients");
        try (ServerProcess server = new ServerProcess(now.toString())) {
            int port = server.lockPort();
            compare(
                    "library without a lease",
                    rounds,
                    LibraryLoad.of(old, port, false),
                    LibraryLoad.of(now, port, false));
            compare("library with a lease", rounds, LibraryLoad.of(old, port, true), LibraryLoad.of(now, port, true));
            SideBySide.compare(
                    "calls of flom",
                    rounds,
                    1,
                    flom(old, folder.resolve("old"), port),
                    flom(now, folder.resolve("new"), port));
        } finally {
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    private static void compare(String what, int rounds, DoubleUnaryOperator... builds) {
        List<double[]> rates = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            double[] rate = new double[2];
            for (int turn = round; turn < round + 2; turn++) {
                rate[turn % 2] = builds[turn % 2].applyAsDouble(round == 0 ? WARM_UP_SECONDS : SECONDS);
            }
            rates.add(rate);
        }
        rates.remove(0);
        System.out.printf(
                "%-30s old %8.0f/s  new %8.0f/s  median of ratios %.3f%n",
                what,
                SideBySide.median(rates, rate -> rate[0]),
                SideBySide.median(rates, rate -> rate[1]),
                SideBySide.median(rates, rate -> rate[1] / rate[0]));
    }

    /** Installs the command of a build with its class archive. */
    private static SideBySide.Work flom(Path jar, Path home, int port) throws IOException, InterruptedException {
        Files.createDirectory(home);
        for (String file : List.of("flom.jar", "../src/main/scripts/flom", "../src/main/scripts/flom-archive")) {
            Path source = jar.resolveSibling(file);
            Files.copy(source, home.resolve(source.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
        run(home + "/flom-archive");
        return () -> run(home + "/flom", "-a", "127.0.0.1", "-p", Integer.toString(port), "-r", "x", "--", "true");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new IOException(command[0] + " has failed");
        }
    }
}
