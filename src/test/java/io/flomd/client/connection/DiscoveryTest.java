package io.flomd.client.connection;

import static io.flomd.testing.ScriptedServer.HEADER;
import static io.flomd.testing.ScriptedServer.first;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.Discovery;
import io.flomd.client.Discovery.Found;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Home;
import io.flomd.server.TestServer;
import io.flomd.testing.FreePorts;
import io.flomd.testing.ScriptedResponder;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DiscoveryTest {
    private static final String QUERY = HEADER + "<msg level=\"3\" verb=\"4\" step=\"8\"></msg>";
    private static final String ANSWER = answer("127.0.0.1", 31061);

    private static String answer(String address, int port) {
        return HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"><network address=\"" + address + "\" port=\"" + port
                + "\"/></msg>";
    }

    private static @Nullable Found find(ScriptedResponder responder, int attempts, int timeoutMillis) {
        return new Discovery(
                        new ServerAddress.Multicast("127.0.0.1", responder.port()),
                        null,
                        new DiscoverySettings(attempts, Duration.ofMillis(timeoutMillis), 1),
                        ClientObserver.NONE)
                .find();
    }

    @Test
    void usesFirstServerThatAnswers() {
        try (ScriptedResponder responder = new ScriptedResponder(List.of(List.of(ANSWER, answer("127.0.0.2", 1))))) {
            assertThat(find(responder, 2, 2000)).isEqualTo(new Found("127.0.0.1", 31061, null));
            assertThat(responder.received()).containsExactly(QUERY);
        }
    }

    @Test
    void usesSenderAddressWhenReplyContainsNoServerAddress() {
        try (ScriptedResponder responder = new ScriptedResponder(List.of(List.of(answer("", 31061))))) {
            assertThat(find(responder, 1, 2000)).isEqualTo(new Found("127.0.0.1", 31061, null));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "garbage",
                HEADER + "<msg level=\"4\" verb=\"4\" step=\"16\"><network address=\"127.0.0.1\" port=\"1\"/></msg>",
                HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"></msg>",
                HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"><network port=\"1\"/></msg>",
                HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"><network address=\"127.0.0.1\" port=\"0\"/></msg>",
                HEADER
                        + "<msg level=\"3\" verb=\"4\" step=\"16\"><network address=\"127.0.0.1\" port=\"65536\"/></msg>",
                HEADER + "<msg level=\"3\" verb=\"4\" step=\"8\"></msg>",
                HEADER + "<msg level=\"3\" verb=\"1\" step=\"24\"><answer rc=\"0\"/></msg>"
            })
    void ignoresInvalidAnswerAndKeepsWaiting(String datagram) {
        try (ScriptedResponder responder = new ScriptedResponder(List.of(List.of(datagram, ANSWER)))) {
            assertThat(find(responder, 1, 2000)).isEqualTo(new Found("127.0.0.1", 31061, null));
            assertThat(responder.received()).hasSize(1);
        }
    }

    @Test
    void repeatsQueryWhenNoAnswerArrives() {
        try (ScriptedResponder responder =
                new ScriptedResponder(List.of(List.of(), List.of("garbage"), List.of(ANSWER)))) {
            assertThat(find(responder, 3, 100)).isNotNull();
            assertThat(responder.received()).hasSize(3);
        }
    }

    @Test
    void givesUpWhenAllAttemptsTimeOut() {
        try (ScriptedResponder responder = new ScriptedResponder(List.of())) {
            long begin = System.nanoTime();
            assertThat(find(responder, 4, 100)).isNull();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(400));
            assertThat(responder.received()).hasSize(4);
        }
    }

    @Test
    void findsServerInMulticastGroup() throws Exception {
        NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());
        try (ScriptedResponder responder =
                ScriptedResponder.inGroup("239.255.77.1", loopback, List.of(List.of(), List.of(ANSWER)))) {
            Found found = new Discovery(
                            new ServerAddress.Multicast("239.255.77.1", responder.port()),
                            loopback,
                            new DiscoverySettings(2, Duration.ofMillis(300), 1),
                            ClientObserver.NONE)
                    .find();
            assertThat(found).isEqualTo(new Found("127.0.0.1", 31061, loopback));
        }
    }

    @Test
    void reusesDiscoveredServerUntilItStops() throws InterruptedException {
        List<List<String>> answers = new ArrayList<>();
        try (TestServer first = new TestServer();
                TestServer second = new TestServer()) {
            answers.add(List.of(answer("127.0.0.1", first.address().getPort())));
            answers.add(List.of(answer("", second.address().getPort())));
            try (ScriptedResponder responder = new ScriptedResponder(answers);
                    FlomClient client = new FlomClient(
                            ClientSettings.of(new ServerAddress.Multicast("127.0.0.1", responder.port())))) {
                HeldLock lock = client.acquire(LockRequest.of("r"));
                client.acquire(LockRequest.of("s")).release();
                assertThat(responder.received()).hasSize(1);
                first.close();
                assertThat(client.acquire(LockRequest.of("r")).server())
                        .isEqualTo("127.0.0.1:" + second.address().getPort());
                assertThat(responder.received()).hasSize(2);
                assertThat(lock.isHeld()).isFalse();
            }
        }
    }

    @Test
    void repeatsDiscoveryWhenRememberedHostNoLongerResolves() throws Exception {
        try (TestServer server = new TestServer();
                ScriptedResponder responder = new ScriptedResponder(
                        List.of(List.of(answer("127.0.0.1", server.address().getPort()))))) {
            Connector connector = new Connector(
                    ClientSettings.of(new ServerAddress.Multicast("127.0.0.1", responder.port())), ClientObserver.NONE);
            connector.remember(new Home(new Found("no-such-host.invalid", 31061, null), null), System.nanoTime());
            Connection connection = connector.connect(new ConnectAttempt());
            assertThat(connection.server())
                    .isEqualTo("127.0.0.1:" + server.address().getPort());
            assertThat(responder.received()).hasSize(1);
            connection.close();
        }
    }

    @Test
    void reportsWhichHostOrInterfaceIsUnknown() {
        assertThatThrownBy(() -> new Discovery(
                                new ServerAddress.Multicast("no-such-host.invalid", 1),
                                null,
                                DiscoverySettings.DEFAULT,
                                ClientObserver.NONE)
                        .find())
                .isInstanceOf(FlomException.class)
                .hasMessageContaining("no-such-host.invalid");
        assertThatThrownBy(() -> HostResolver.networkInterface("nosuch0"))
                .isInstanceOf(FlomException.class)
                .hasMessageContaining("nosuch0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 256})
    void rejectsTtlOutside1To255(int ttl) {
        assertThatThrownBy(() -> new DiscoverySettings(1, Duration.ofMillis(1), ttl))
                .hasMessageContaining("1 and 255");
        assertThat(new DiscoverySettings(1, Duration.ofMillis(1), 255).ttl()).isEqualTo(255);
    }

    @Test
    void otherSocketsCannotBindToUdpPortOfDiscoveryClient() throws IOException {
        try (MulticastSocket socket = QuerySocket.unsharedSocket();
                DatagramSocket other = new DatagramSocket(null)) {
            other.setReuseAddress(true);
            assertThatThrownBy(() -> other.bind(new InetSocketAddress(socket.getLocalPort())))
                    .isInstanceOf(IOException.class);
        }
    }

    /** Adds an identity such as "a cluster" to an answer, unless it is null. */
    private static String of(String table, String answer) {
        return table == null
                ? answer
                : answer.replace("step=\"16\"", "step=\"16\" table=\"" + table.replace(" ", "\" kind=\"") + "\"");
    }

    /** Returns an observer that holds the client back until the responder has sent all its answers. */
    private static ClientObserver afterAnswersOf(ScriptedResponder responder) {
        return new ClientObserver() {
            @Override
            public void onDiscoveryWait(int attempt) {
                await().until(() -> responder.answeredQueries() > attempt);
            }
        };
    }

    @ParameterizedTest
    @CsvSource({
        "a cluster, a cluster,",
        "a cluster,,",
        ",,",
        "a single, a single,",
        "a cluster, b cluster, own multicast group",
        "a single,, own multicast group",
        ", a later, own multicast group",
        "a temporary, b single, a temporary one exits"
    })
    void takesNoServerWhenDifferentLockTablesAnswer(String first, String second, String remedy) {
        try (ScriptedResponder responder =
                new ScriptedResponder(List.of(List.of(of(first, ANSWER), of(second, answer("127.0.0.2", 1)))))) {
            Discovery discovery = new Discovery(
                    new ServerAddress.Multicast("127.0.0.1", responder.port()),
                    null,
                    DiscoverySettings.DEFAULT,
                    afterAnswersOf(responder));
            if (remedy == null) {
                assertThat(discovery.findAll()).hasSize(2);
            } else {
                assertThatThrownBy(discovery::find).hasMessageContainingAll("127.0.0.1:31061 and 127.0.0.2:1", remedy);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void triesOtherNodeWhenFastestOneIsUnreachable(boolean answersLate) throws Exception {
        try (TestServer server = new TestServer()) {
            String blocked = of("a cluster", answer("127.0.0.1", FreePorts.one()));
            List<String> both = List.of(
                    blocked,
                    of("a cluster", answer("127.0.0.1", server.address().getPort())));
            try (ScriptedResponder responder =
                            new ScriptedResponder(answersLate ? List.of(List.of(blocked), both) : List.of(both));
                    FlomClient client = new FlomClient(
                            ClientSettings.of(new ServerAddress.Multicast("127.0.0.1", responder.port())),
                            afterAnswersOf(responder))) {
                assertThat(client.acquire(LockRequest.of("r")).isHeld()).isTrue();
            }
        }
    }
}
