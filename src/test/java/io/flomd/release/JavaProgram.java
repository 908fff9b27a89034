package io.flomd.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a Java program in a child process. */
final class JavaProgram {
    private JavaProgram() {}

    /** Like {@link #runBy}, with the Java that runs this test. */
    static String run(String... arguments) throws IOException, InterruptedException {
        return runBy(Path.of(System.getProperty("java.home")), arguments);
    }

    /** Runs the program, asserts that it exits with status 0, and returns its output. */
    static String runBy(Path javaHome, String... arguments) throws IOException, InterruptedException {
        return run(javaHome, Duration.ofMinutes(1), arguments);
    }

    /** Like {@link #runBy}, for a program that may take longer than a minute. */
    static String run(Path javaHome, Duration limit, String... arguments) throws IOException, InterruptedException {
        Path out = Files.createTempFile("out", "");
        List<String> command =
                new ArrayList<>(List.of(javaHome.resolve("bin/java").toString()));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            assertThat(process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(out)).isZero();
            return Files.readString(out);
        } finally {
            process.destroyForcibly();
            Files.delete(out);
        }
    }
}
