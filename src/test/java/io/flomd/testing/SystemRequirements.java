package io.flomd.testing;

import io.netty.channel.uring.IoUring;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/**
 * What the tests of the profile {@code system} need of the machine. Where it is missing they are reported as skipped
 * and the reason is on the console; with {@code FLOMD_SYSTEM_TESTS=required} in the environment, as in {@code .ci/run},
 * they fail instead.
 */
public final class SystemRequirements {
    private static final List<String> FOLDERS = List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin");

    private SystemRequirements() {}

    /**
     * Aborts the test, or fails it, unless it can make network namespaces, as root on Linux, and finds the programs.
     */
    public static void requireNamespaces(String... programs) {
        refuseIf(missingForNamespaces(System.getProperty("os.name"), System.getProperty("user.name"))
                .or(() -> missingProgram(programs)));
    }

    /**
     * Aborts the test if the kernel does not route multicast. No package brings that, so it is reported even where
     * tests are required.
     */
    public static void requireMulticastRouting() {
        if (!Files.exists(Path.of("/proc/net/ip_mr_vif"))) {
            refuse("the kernel does not route multicast (CONFIG_IP_MROUTE)", null);
        }
    }

    /** Aborts the test if the kernel does not let this process use io_uring, as in most containers. */
    public static void requireIoUring() {
        if (!IoUring.isAvailable()) {
            refuse("io_uring is not allowed here: " + IoUring.unavailabilityCause(), null);
        }
    }

    /**
     * The {@code java} of a JDK 25, beside the one that runs the tests; aborts the test if there is none. No package of
     * Debian brings it.
     */
    public static Path requireJava25() {
        try (Stream<Path> all = Files.list(Path.of("/usr/lib/jvm"))) {
            Optional<Path> java = all.filter(jdk -> jdk.getFileName().toString().matches(".*-25(-.*)?"))
                    .map(jdk -> jdk.resolve("bin/java"))
                    .filter(Files::isExecutable)
                    .findFirst();
            if (java.isPresent()) {
                return java.get();
            }
        } catch (IOException noFolder) {
            // Then there is none either.
        }
        refuse("there is no JDK 25 in /usr/lib/jvm", null);
        throw new IllegalStateException("the test goes on");
    }

    /** Aborts the test, or fails it, unless it finds the programs. */
    public static void requirePrograms(String... programs) {
        refuseIf(missingProgram(programs));
    }

    /** Why this user of this system cannot make network namespaces, or nothing. */
    static Optional<String> missingForNamespaces(String system, String user) {
        if (!"Linux".equals(system)) {
            return Optional.of("network namespaces need Linux, this is " + system);
        }
        if (!"root".equals(user)) {
            return Optional.of("network namespaces need root, this is " + user);
        }
        return Optional.empty();
    }

    /** The first of the programs that is not installed, or nothing. */
    static Optional<String> missingProgram(String... programs) {
        return Arrays.stream(programs)
                .filter(program -> !isInstalled(program))
                .findFirst()
                .map(program -> "the program " + program + " is not installed (see .ci/run)");
    }

    private static void refuseIf(Optional<String> missing) {
        missing.ifPresent(SystemRequirements::refuse);
    }

    /** Aborts the test, or fails it, for something that it found missing by itself. */
    public static void refuse(String reason) {
        refuse(reason, System.getenv("FLOMD_SYSTEM_TESTS"));
    }

    /** Fails the test if {@code mode} is {@code required}, aborts it otherwise. */
    static void refuse(String reason, @Nullable String mode) {
        if ("required".equals(mode)) {
            Assertions.fail(reason);
        }
        Assumptions.abort(reason);
    }

    private static boolean isInstalled(String program) {
        List<String> path =
                Arrays.asList(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator));
        return FOLDERS.stream().anyMatch(folder -> Files.isExecutable(Path.of(folder, program)))
                || path.stream().anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }
}
