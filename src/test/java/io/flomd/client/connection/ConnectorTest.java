package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.server.TestServer;
import io.flomd.testing.ScriptedResponder;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Close;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a client with several server addresses uses a server that is reachable and ready. */
class ConnectorTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final LockRequest REQUEST = LockRequest.of("r");

    private final TestServer first = new TestServer();
    private final TestServer second = new TestServer();

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private final int firstPort = first.address().getPort();
    private final int secondPort = second.address().getPort();

    private FlomClient client() {
        return new FlomClient(
                ClientSettings.of(ServerAddress.tcp("127.0.0.1:" + firstPort + ",127.0.0.1", secondPort)));
    }

    @Test
    void skipsNodeThatIsNotReady() throws Exception {
        first.engine.close();
        try (FlomClient client = client()) {
            client.connect();
            for (int i = 0; i < 3; i++) {
                try (HeldLock lock = client.acquire(REQUEST)) {
                    assertThat(lock.server()).endsWith(":" + secondPort);
                }
            }
            assertThat(first.seen)
                    .filteredOn(text -> text.contains("NOT_READY"))
                    .hasSizeBetween(1, 2);
        }
    }

    @Test
    void usesAnotherNodeAfterFirstOneStops() throws Exception {
        try (FlomClient client = client()) {
            HeldLock lost = client.acquire(REQUEST);
            assertThat(lost.server()).endsWith(":" + firstPort);
            first.close();
            await().atMost(LIMIT).until(() -> !lost.isHeld());
            assertThat(lost.loss()).isNotNull();
            try (HeldLock next = client.acquire(REQUEST)) {
                assertThat(next.server()).endsWith(":" + secondPort);
            }
        }
    }

    @Test
    void failsWhenNoNodeIsReadyWithinAnswerTimeout() {
        first.engine.close();
        second.engine.close();
        ClientSettings settings = ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1:" + firstPort + ",127.0.0.1", secondPort))
                .answerTimeout(Duration.ofMillis(500))
                .build();
        try (FlomClient client = new FlomClient(settings)) {
            assertThatThrownBy(() -> client.acquire(REQUEST))
                    .isInstanceOfSatisfying(
                            FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.RECV_ERROR));
            assertThat(first.seen).anyMatch(text -> text.contains("NOT_READY"));
            assertThat(second.seen).anyMatch(text -> text.contains("NOT_READY"));
        }
    }

    @Test
    void listsEveryNodeInErrorWhenNoneIsReachable() {
        first.close();
        second.close();
        try (FlomClient client = client()) {
            assertThatThrownBy(() -> client.acquire(REQUEST.notWaiting()))
                    .isInstanceOf(ServerUnavailableException.class)
                    .hasMessageContaining("127.0.0.1:" + firstPort)
                    .hasMessageContaining("127.0.0.1:" + secondPort);
        }
    }

    @Test
    void requestThatDoesNotWaitFailsWhenOnlyServerDisconnects() {
        try (ScriptedServer server = new ScriptedServer(new Close());
                FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())))) {
            assertThatThrownBy(() -> client.acquire(REQUEST.notWaiting())).isInstanceOf(FlomException.class);
            assertThat(server.connections()).isEqualTo(1);
        }
    }

    @Test
    void discoverySkipsNodeThatIsNotReady() throws Exception {
        first.engine.close();
        try (ScriptedResponder responder = new ScriptedResponder(
                        List.of(List.of(answer(firstPort)), List.of(answer(firstPort), answer(secondPort))));
                FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Multicast("127.0.0.1", responder.port())));
                HeldLock lock = client.acquire(REQUEST)) {
            assertThat(lock.server()).endsWith(":" + secondPort);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "::ffff:127.0.0.1", "127.1", ""})
    void discoveryDoesNotRetryUnreadyNodeUnderAnotherSpellingOfItsAddress(String spelling) throws Exception {
        first.engine.close();
        String notReady = answer(spelling, firstPort);
        try (ScriptedResponder responder =
                        new ScriptedResponder(List.of(List.of(notReady), List.of(notReady, answer(secondPort))));
                FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Multicast("127.0.0.1", responder.port())));
                HeldLock lock = client.acquire(REQUEST)) {
            assertThat(lock.server()).endsWith(":" + secondPort);
            assertThat(first.seen)
                    .filteredOn(text -> text.contains("NOT_READY"))
                    .hasSize(1);
            assertThat(responder.received()).hasSize(2);
        }
    }

    private static String answer(int port) {
        return answer("127.0.0.1", port);
    }

    private static String answer(String host, int port) {
        return ScriptedServer.HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"><network address=\"" + host
                + "\" port=\"" + port + "\"/></msg>";
    }
}
