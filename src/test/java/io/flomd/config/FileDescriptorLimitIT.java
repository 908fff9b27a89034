package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestClient;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects more clients to a server than it has file descriptors. */
@Tag("slow")
class FileDescriptorLimitIT {
    private static final int DESCRIPTORS = 512;
    private static final int CLIENTS = 600;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    @Test
    void rejectsExcessClientsBeforeRunningOutOfFileDescriptors() throws Exception {
        Path log = folder.resolve("log");
        Process process = start(log);
        List<TestClient> served = new ArrayList<>();
        try {
            await("its start").atMost(LIMIT).until(() -> Files.readString(log).contains("is up after"));
            InetSocketAddress address = ServiceProcess.locks(Files.readString(log));
            for (int i = 0; i < CLIENTS; i++) {
                TestClient client = new TestClient(address);
                if (isGranted(client, "lock" + i)) {
                    served.add(client);
                } else {
                    client.close();
                }
            }
            assertThat(served).hasSizeBetween(DESCRIPTORS / 3, DESCRIPTORS);
            assertThat(ServiceProcess.get(Files.readString(log), "/actuator/prometheus"))
                    .contains("flom_holders{mode=\"EX\",type=\"simple\"} " + served.size() + ".0")
                    .containsPattern("flom_connections_rejected_total\\{[^}]*} " + (CLIENTS - served.size()) + "\\.0");

            served.remove(0).close();
            await("room for another one").atMost(LIMIT).until(() -> {
                TestClient next = new TestClient(address);
                served.add(next);
                return isGranted(next, "next");
            });
        } finally {
            served.forEach(TestClient::close);
            process.destroyForcibly();
        }
    }

    private static Process start(Path log) throws Exception {
        ProcessBuilder service = ServiceProcess.ofJar(List.of());
        List<String> words = new ArrayList<>(List.of("sh", "-c", "ulimit -n " + DESCRIPTORS + "; exec \"$0\" \"$@\""));
        words.addAll(service.command());
        return service.command(words).redirectOutput(log.toFile()).start();
    }

    /** Whether the client gets the lock. The server closes the connection of a client that it rejects. */
    private static boolean isGranted(TestClient client, String name) {
        try {
            return client.lock(name).contains("rc=\"0\"");
        } catch (UncheckedIOException e) {
            return false;
        }
    }
}
