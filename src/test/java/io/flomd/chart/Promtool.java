package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs promtool, the command-line tool of Prometheus. */
final class Promtool {
    static final String NOTHING = "";

    private Promtool() {}

    /**
     * Runs promtool in this directory, and fails the test unless it succeeds.
     *
     * @param input the text for its standard input
     * @return its output
     */
    static String run(Path directory, String input, String... arguments) throws IOException, InterruptedException {
        Path given = Files.writeString(directory.resolve("promtool.in"), input);
        Path said = directory.resolve("promtool.out");
        ProcessBuilder builder = new ProcessBuilder("promtool").directory(directory.toFile());
        builder.command().addAll(List.of(arguments));
        Process process = builder.redirectErrorStream(true)
                .redirectInput(given.toFile())
                .redirectOutput(said.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            String text = Files.readString(said);
            assertThat(process.exitValue()).as(text).isZero();
            return text;
        } finally {
            process.destroyForcibly();
        }
    }
}
