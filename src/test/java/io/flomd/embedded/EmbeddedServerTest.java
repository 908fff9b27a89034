package io.flomd.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestClient;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the embedded server handles connections. */
class EmbeddedServerTest {
    /**
     * A number of requests that is large enough that the server is still handling them after the client has finished
     * sending.
     */
    private static final int REQUESTS = 2_000;

    private final EmbeddedServer server = new EmbeddedServer();

    private TestClient connect() {
        return new TestClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void answersPendingRequestsAfterClientHalfClosesConnection() {
        try (TestClient client = connect();
                TestClient next = connect()) {
            String lock = TestClient.lockMessage("a", 5, false);
            client.send((lock + TestClient.unlockMessage("a")).repeat(REQUESTS - 1) + lock);
            client.tryHalfClose();
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(client.receive()).contains("rc=\"0\"");
            }
            assertThat(client.receive()).isEqualTo("<EOF>");
            assertThat(next.send(lock).receive()).contains("rc=\"0\"");
        }
    }
}
