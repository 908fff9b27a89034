package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Injects {@link PlantedFaults} into real server processes. A fatal fault must stop the server, and a harmless one must
 * not.
 */
@Tag("slow")
class BrokenServerIT {
    private static final Duration START_LIMIT = Duration.ofSeconds(90);
    private static final int EXIT_LIMIT_SECONDS = 5;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "INVARIANT, IllegalStateException: planted invariant",
        "SINK, OutOfMemoryError: planted in a sink",
        "CONVERSATION, StackOverflowError",
        "DEADLINE, IllegalStateException: planted in a deadline"
    })
    void logsCauseAndExitsWithinFiveSecondsAfterFatalError(PlantedFaults.Fault fault, String reason) throws Exception {
        Process server = start(fault);
        try (TestClient client = new TestClient(address(server))) {
            client.send(TestClient.lockMessage(PlantedFaults.TRIGGER, 5, true));
            // Disconnecting leaves the resource unused, which schedules its removal and so triggers the DEADLINE fault.
            client.tryHalfClose();
            assertThat(server.waitFor(EXIT_LIMIT_SECONDS, TimeUnit.SECONDS))
                    .as("the process has ended; its log:\n%s", log())
                    .isTrue();
            assertThat(server.exitValue()).as(log()).isEqualTo(LockingConfiguration.HaltOnFatalError.EXIT_CODE);
            assertThat(log())
                    .containsPattern("ERROR .*fatal error, exiting with status 70")
                    .contains(reason);
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void keepsServingLocksWhenAMeterFails() throws Exception {
        Process server = start(PlantedFaults.Fault.METER);
        try (TestClient client = new TestClient(address(server));
                TestClient other = new TestClient(address(server))) {
            assertThat(client.lock(PlantedFaults.TRIGGER)).contains("rc=\"0\"");
            assertThat(other.lock(PlantedFaults.TRIGGER)).contains("rc=\"1\"");
            client.unlock(PlantedFaults.TRIGGER);
            assertThat(other.receive()).contains("rc=\"0\"");
            assertThat(server.isAlive()).isTrue();
            // Another thread writes the log, so the line can follow the answers.
            Awaitility.await()
                    .atMost(START_LIMIT)
                    .untilAsserted(() -> assertThat(log()).containsOnlyOnce("failed and is no longer updated"));
        } finally {
            server.destroyForcibly();
        }
    }

    private Process start(PlantedFaults.Fault fault) throws IOException {
        return ServiceProcess.ofJar(
                        List.of("-Xmx200m"),
                        "--spring.main.sources=" + PlantedFaults.class.getName(),
                        "--" + PlantedFaults.KEY + "=" + fault)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private InetSocketAddress address(Process server) throws IOException {
        Awaitility.await("the server listens").atMost(START_LIMIT).until(() -> {
            assertThat(server.isAlive()).as(log()).isTrue();
            return log().contains("listening for locks on tcp");
        });
        return ServiceProcess.locks(log());
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }
}
