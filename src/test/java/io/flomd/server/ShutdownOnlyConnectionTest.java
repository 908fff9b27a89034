package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.engine.EngineClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests connections to a draining server that is still waiting for its last holder. */
@Timeout(120)
class ShutdownOnlyConnectionTest {
    private static final String SHUTDOWN = TestClient.HEADER
            + "<msg level=\"3\" verb=\"5\" step=\"8\"><session peerid=\"x\"/><shutdown immediate=\"1\"/></msg>";

    private TestServer server = new TestServer();
    private TestClient holder;

    private void drain() {
        holder = server.connect();
        assertThat(holder.lock("held")).contains("rc=\"0\"");
        server.shutDown(false);
        server.seen.clear();
    }

    @AfterEach
    void stop() {
        holder.close();
        server.close();
    }

    @Test
    void acceptsShutdownMessageThatArrivesInFragments() {
        drain();
        try (TestClient late = server.connect()) {
            for (String piece : SHUTDOWN.split("(?<= )", -1)) {
                late.send(piece);
            }
            assertThat(late.receive()).isEqualTo("<EOF>");
        }
        assertThat(holder.receive()).isEqualTo("<EOF>");
        assertThat(server.seen).contains("shutdown message allowed", "shut down at once");
    }

    @Test
    void refusesShutdownMessageFromClientWithoutPermission() {
        server.close();
        server = new TestServer(TestServer.settings("127.0.0.1"), AccessRules.of(List.of("deny what=shutdown")));
        drain();
        try (TestClient late = server.connect()) {
            assertThat(late.send(SHUTDOWN).receive()).contains("rc=\"-14\"");
            assertThat(late.isClosedByPeer()).isTrue();
        }
        assertThat(server.seen).contains("denied shutdown by 0", "shutdown message ignored");
        assertThat(holder.isSilentFor(1)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "unlock", "discover", "garbage"})
    void closesConnectionOnAnyMessageOtherThanShutdown(String what) {
        drain();
        try (TestClient late = server.connect()) {
            late.send(
                    switch (what) {
                        case "lock" -> TestClient.lockMessage("free", 5, true) + SHUTDOWN;
                        case "unlock" -> TestClient.unlockMessage("held");
                        case "discover" -> TestClient.HEADER + "<msg level=\"3\" verb=\"4\" step=\"8\"></msg>";
                        default -> "<msg><garbage/></msg>";
                    });
            assertThat(late.receive()).isEqualTo("<EOF>");
        }
        assertThat(server.seen).containsExactly("rejected DRAINING");
        assertThat(server.view().resources()).hasSize(1);
        assertThat(holder.isSilentFor(1)).isTrue();
    }

    @Test
    void disconnectsSilentClientWithoutDelayingShutdown() {
        server.close();
        server = new TestServer(
                TestServer.settings(
                        "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), 1000, Duration.ofMillis(300)),
                EngineClock.WALL);
        drain();
        try (TestClient late = server.connect()) {
            assertThat(late.receive()).isEqualTo("<EOF>");
            assertThat(server.seen).containsExactly("rejected DRAINING");
        }
        try (TestClient late = server.connect()) {
            await().until(() -> server.server.open.get() == 2);
            holder.unlock("held");
            assertThat(server.server.sessions.whenEmpty()).succeedsWithin(Duration.ofMinutes(1));
        }
    }
}
