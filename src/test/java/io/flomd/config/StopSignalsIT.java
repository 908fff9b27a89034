package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the packaged server shuts down cleanly, with status 0, when it receives SIGTERM or SIGINT. */
@Tag("slow")
class StopSignalsIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"TERM, is up after", "INT, is up after", "TERM, listening for locks on tcp"})
    void exitsWithStatusZeroOnSignal(String signal, String line) throws Exception {
        Path log = folder.resolve("log");
        Process process =
                ServiceProcess.ofJar(List.of()).redirectOutput(log.toFile()).start();
        try {
            await(line).atMost(LIMIT).until(() -> Files.readString(log).contains(line));
            send(signal, process);
            // Impatient users send the signal twice. The second one must neither break nor block the shutdown.
            send(signal, process);
            assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
            assertThat(Files.readString(log))
                    .contains("stopping on SIG" + signal)
                    // Expect the message about the graceful HTTP shutdown only if the server was up before it received
                    // the signal.
                    .contains(line.equals("is up after") ? "Graceful shutdown complete" : line)
                    .doesNotContain("\tat ");
        } finally {
            process.destroyForcibly();
        }
    }

    private static void send(String signal, Process process) throws Exception {
        new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid()))
                .start()
                .waitFor();
    }
}
