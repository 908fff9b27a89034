package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.UsedHeap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that a connection needs little memory and does not retain the buffers of earlier messages. */
class ConnectionHeapTest {
    private static final int CONNECTIONS = 200;
    private static final int SENT_BYTES = 65_536;
    /**
     * Heap limit for one connection with a session and a lock, including the test's own client. About 7,000 bytes were
     * measured.
     */
    private static final int MAX_BYTES_OF_A_CONNECTION = 16_384;
    /**
     * The maximum memory that a connection may retain after it has received a burst of data. The limit is smaller than
     * the smallest read buffer, so a retained buffer fails the test.
     */
    private static final int MAX_BYTES_KEPT_OF_WHAT_WAS_SENT = 1024;

    /** Other threads of this JVM can disturb a measurement, whereas a retained buffer fails every one. */
    private static final int MAX_MEASUREMENTS = 3;

    @Test
    void retainsNoBuffersAfterClientSendsLargeBurst() {
        List<Usage> measured = new ArrayList<>();
        while (measured.size() < MAX_MEASUREMENTS && measured.stream().noneMatch(Usage::isWithinLimits)) {
            measured.add(measureNewServer());
        }
        assertThat(measured)
                .as(
                        "a connection may use %d bytes and keep %d more after a burst",
                        MAX_BYTES_OF_A_CONNECTION, MAX_BYTES_KEPT_OF_WHAT_WAS_SENT)
                .anyMatch(Usage::isWithinLimits);
    }

    private record Usage(long bytesOfConnection, long bytesKept) {
        boolean isWithinLimits() {
            return bytesOfConnection < MAX_BYTES_OF_A_CONNECTION && bytesKept < MAX_BYTES_KEPT_OF_WHAT_WAS_SENT;
        }
    }

    private static Usage measureNewServer() {
        byte[] blanks = new byte[SENT_BYTES];
        Arrays.fill(blanks, (byte) ' ');
        try (TestServer server = new TestServer()) {
            List<TestClient> clients = new ArrayList<>();
            try (TestClient first = new TestClient(server.address())) {
                // Warm up before measuring, so that classes are loaded and the buffers that all connections share
                // exist.
                first.lock("first");
                sendAndAwait(first, blanks);
            }
            long empty = UsedHeap.bytes();
            for (int i = 0; i < CONNECTIONS; i++) {
                clients.add(new TestClient(server.address()));
                clients.get(i).lock("r" + i);
                sendAndAwait(clients.get(i), new byte[0]);
            }
            long before = UsedHeap.bytes();
            for (TestClient client : clients) {
                sendAndAwait(client, blanks);
            }
            long after = UsedHeap.bytes();
            clients.forEach(TestClient::close);
            return new Usage((before - empty) / CONNECTIONS, (after - before) / CONNECTIONS);
        }
    }

    /**
     * Sends whitespace and a lock request with an invalid name, and waits for the refusal. Neither input should make
     * the server retain any memory.
     */
    private static void sendAndAwait(TestClient client, byte[] blanks) {
        assertThat(client.send(blanks).lock("no name!")).contains("rc=\"-14\"");
    }
}
