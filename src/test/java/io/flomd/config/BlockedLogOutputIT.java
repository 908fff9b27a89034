package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a real server whose standard output is a pipe that nobody reads. */
@Tag("slow")
class BlockedLogOutputIT {
    /** Enough messages to produce more log output than the pipe and the reader's buffers can hold. */
    private static final int BAD_MESSAGES = 1000;

    private static final Pattern LEFT_OUT =
            Pattern.compile("flom_limits_total\\{limit=\"max-queued-lines\"\\} ([1-9].*)");

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void servesClientsAndShutsDownEvenIfLogOutputIsBlocked() throws Exception {
        Process process = ServiceProcess.ofJar(
                        List.of(), "--flom.logging.max-lines-per-second=1000000", "--flom.logging.max-queued-lines=100")
                .start();
        try (BufferedReader log =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            StringBuilder start = new StringBuilder();
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                start.append(line).append('\n');
                if (line.contains("is up after")) {
                    break;
                }
            }
            InetSocketAddress address = ServiceProcess.locks(start);
            for (int i = 0; i < BAD_MESSAGES; i++) {
                try (TestClient bad = new TestClient(address)) {
                    bad.send("x".repeat(50) + "</msg>");
                    assertThat(bad.isClosedByPeer()).isTrue();
                }
            }
            // Open enough connections to use every event loop.
            List<TestClient> clients = new ArrayList<>();
            for (int i = 0; i < 3 * Runtime.getRuntime().availableProcessors(); i++) {
                TestClient client = new TestClient(address);
                clients.add(client);
                assertThat(client.lock("free" + i)).contains("rc=\"0\"");
            }
            for (TestClient client : clients) {
                client.close();
            }
            String leftOut = ServiceProcess.get(start, "/actuator/prometheus");
            assertThat(leftOut).containsPattern(LEFT_OUT);

            // Once the pipe is read again, the server logs that it has dropped lines.
            String line = log.readLine();
            while (!line.contains(
                    "log lines were dropped: the output cannot keep up (flom.logging.max-queued-lines)")) {
                line = log.readLine();
                assertThat(line).isNotNull();
            }

            // Fill the pipe again to check that a blocked log does not prevent the shutdown.
            for (int i = 0; i < BAD_MESSAGES; i++) {
                try (TestClient bad = new TestClient(address)) {
                    bad.send("x".repeat(50) + "</msg>");
                    assertThat(bad.isClosedByPeer()).isTrue();
                }
            }
            process.destroy();
            await("the end of the server").atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive());
            assertThat(process.exitValue()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }
}
