package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Linger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that a client's connections, threads and blocking times stay bounded when servers misbehave. */
@MostlyWaits
class ClientLimitsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static ClientSettings.Builder settings(int port) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port));
    }

    @Test
    void closesAllConnectionsInParallel() throws Exception {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.first(0), new Linger(600_000))) {
            FlomClient client = new FlomClient(
                    settings(server.port()).closeTimeout(Duration.ofSeconds(2)).build());
            for (int i = 0; i < 20; i++) {
                client.acquire(LockRequest.of("r" + i));
            }
            long startNanos = System.nanoTime();
            client.close();
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                    .isLessThan(20_000);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(server.received().stream()
                                    .filter(message -> message.contains("verb=\"2\""))
                                    .count())
                            .isEqualTo(20));
        }
    }

    @Test
    void limitsIdleConnectionsWhenConnectIsCalledRepeatedly() {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.granted(1));
                FlomClient client = new FlomClient(
                        settings(server.port()).maxIdleConnections(3).build())) {
            for (int i = 0; i < 20; i++) {
                client.connect();
            }
            assertThat(client.pool.idle()).isEqualTo(3);
        }
    }

    @Test
    void removesConnectionsFromPoolWhenServerClosesThem() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread closer = new Thread(() -> closeAll(listener));
            closer.setDaemon(true);
            closer.start();
            try (FlomClient client = new FlomClient(settings(listener.getLocalPort())
                    .maxIdleConnections(Integer.MAX_VALUE)
                    .build())) {
                for (int i = 0; i < 2000; i++) {
                    client.connect();
                }
                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThat(client.pool.idle()).isZero());
            }
        }
    }

    private static void closeAll(ServerSocket listener) {
        try {
            while (true) {
                listener.accept().close();
            }
        } catch (IOException over) {
            return;
        }
    }

    @Test
    void stopsConnectorThreadWhenCallerIsInterrupted() throws Exception {
        Set<Thread> ofOtherTests = connectors();
        List<Socket> line = new ArrayList<>();
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FlomClient client = new FlomClient(settings(full.getLocalPort())
                        .connectTimeout(Duration.ofMinutes(10))
                        .build())) {
            for (int i = 0; i < 4; i++) {
                Socket socket = new Socket();
                line.add(socket);
                Thread connecting = new Thread(() -> connect(socket, full.getLocalPort()));
                connecting.setDaemon(true);
                connecting.start();
            }
            await().atMost(LIMIT)
                    .until(() -> line.stream().filter(Socket::isConnected).count() >= 2);
            List<Thread> asking = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                Thread thread = new Thread(() -> ask(client));
                asking.add(thread);
                thread.start();
            }
            // Count only new threads, because those of other tests may exit at any time.
            await().atMost(LIMIT)
                    .until(() -> connectors().stream()
                                    .filter(thread -> !ofOtherTests.contains(thread))
                                    .count()
                            >= 20);
            asking.forEach(Thread::interrupt);
            await().atMost(LIMIT).untilAsserted(() -> assertThat(ofOtherTests).containsAll(connectors()));
        } finally {
            for (Socket socket : line) {
                socket.close();
            }
        }
    }

    private static void ask(FlomClient client) {
        try {
            client.acquire(LockRequest.of("r"));
        } catch (InterruptedException givenUp) {
            Thread.currentThread().interrupt();
        }
    }

    private static void connect(Socket socket, int port) {
        try {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException closed) {
            return;
        }
    }

    private static Set<Thread> connectors() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().equals("flom-connector"))
                .collect(Collectors.toSet());
    }
}
