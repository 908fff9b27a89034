package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flomd.engine.EngineClock;
import io.flomd.testing.MostlyWaits;
import io.netty.channel.epoll.Epoll;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the server reports a client that is alive but has stopped reading, so that its receive buffer is full. */
@MostlyWaits
class UnreadAnswersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MIN_BUFFER = 1;

    @BeforeEach
    void requireTcpInfo() {
        assumeTrue(Epoll.isAvailable(), "the native transport is not available: " + Epoll.unavailabilityCause());
    }

    /**
     * Creates a server that times out a client after this time, which already runs while a test fills the buffers. The
     * limit for unread answers is so high that the tests never reach it.
     */
    private static TestServer server(int seconds) {
        ServerSettings settings = TestServer.with(
                TestServer.settings("127.0.0.1"), "keepalive", new ServerSettings.Keepalive(seconds - 1, 1, 1));
        return new TestServer(TestServer.with(settings, "maxPendingAnswerBytes", 1 << 30), EngineClock.WALL);
    }

    private static TestClient holder(TestServer server) {
        TestClient client = new TestClient(server.address(), MIN_BUFFER);
        assertThat(client.lock("held")).contains("rc=\"0\"");
        return client;
    }

    /** Sends requests until the client's receive buffer is full and answers pile up in the server. */
    private static void fill(TestServer server, TestClient client) {
        String many = TestClient.lockMessage("r", 0, false).repeat(20);
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            client.send(many);
            return server.server.pendingAnswerBytes() > 0;
        });
    }

    /**
     * Returns the recorded connection events. Events about paused requests are omitted, because their number depends on
     * the engine's timing.
     */
    private static List<String> outcomes(TestServer server) {
        return server.seen.stream()
                .filter(text -> !text.equals("requests held"))
                .toList();
    }

    @Test
    void reportsClientAsNotReadingWhenItsReceiveBufferIsFull() {
        try (TestServer server = server(2);
                TestClient client = holder(server)) {
            client.send(TestClient.lockMessage("r", 0, false).repeat(200));
            await().atMost(TIMEOUT).until(() -> server.seen.contains("disconnected tcp"));
            assertThat(outcomes(server)).containsExactly("connected tcp", "lost NOT_READING", "disconnected tcp");
            assertThat(server.engine.counts().sessions()).isZero();
        }
    }

    @Test
    void reportsStalledClientOnlyOnce() {
        try (TestServer server = server(10);
                TestClient client = holder(server)) {
            fill(server, client);
            await().atMost(TIMEOUT).until(() -> server.seen.contains("disconnected tcp"));
            assertThat(outcomes(server)).containsExactly("connected tcp", "lost NOT_READING", "disconnected tcp");
        }
    }

    @Test
    void reportsConnectionResetOnlyOnceEvenIfManyAnswersAreUnsent() {
        try (TestServer server = server(600);
                TestClient client = holder(server)) {
            fill(server, client);
            client.reset();
            await().atMost(TIMEOUT).until(() -> server.seen.contains("disconnected tcp"));
            assertThat(outcomes(server)).containsExactly("connected tcp", "lost RESET", "disconnected tcp");
        }
    }
}
