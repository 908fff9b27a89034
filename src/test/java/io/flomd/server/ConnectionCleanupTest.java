package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LateEngine;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionEnd;
import io.flomd.testing.Occurrences;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsClient;
import io.flomd.tls.TlsFiles;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.uring.IoUring;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Disconnects clients in every way and at every stage of a connection, and checks that the server retains nothing. Use
 * {@code -Dclients=1000} to test more clients, and {@code -Dseed=7} to repeat a run.
 */
@Tag("slow")
class ConnectionCleanupTest {
    private static final int CLIENTS = Integer.getInteger("clients", 100);
    private static final long SEED = Long.getLong("seed", System.nanoTime());

    @ParameterizedTest
    @CsvSource({
        "EPOLL, false, false",
        "EPOLL, false, true",
        "EPOLL, true, false",
        "EPOLL, true, true",
        "NIO, false, true",
        "NIO, true, false",
        "IO_URING, false, true",
        "IO_URING, true, false"
    })
    void retainsNoStateAfterClientsDisconnectAtAnyStage(
            SocketTransport transport, boolean withTls, boolean isLate, @TempDir Path folder) {
        assumeTrue(transport != SocketTransport.EPOLL || Epoll.isAvailable());
        assumeTrue(transport != SocketTransport.IO_URING || IoUring.isAvailable());
        TlsFiles files = new TestAuthority(folder).files("x");
        SslContext context = TlsTestServer.context(files);
        Occurrences happened = new Occurrences();
        try (TestServer server = new TestServer(
                settings(transport, withTls ? new ServerSettings.Tls(() -> context, false, false) : null),
                EngineClock.WALL,
                LockLimits.INITIAL,
                ZoneOffset.UTC,
                (command, effects) -> happened.noteEffects(effects),
                engine -> isLate ? new LateEngine(engine, SEED) : engine)) {
            IntStream.range(0, CLIENTS).parallel().forEach(i -> {
                Random random = new Random(SEED + i);
                try {
                    if (withTls) {
                        comeAndGo(new TlsClient(server.address(), files, random.nextInt(10) > 0), random);
                    } else {
                        comeAndGo(new TestClient(server.address(), random.nextInt(2)), random);
                    }
                } catch (IOException | UncheckedIOException e) {
                    // Expected: the server has closed the connection.
                }
            });
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> requireNothing(server));
            assertThat(server.seen)
                    .as("seed " + SEED)
                    .noneMatch(text -> text.startsWith("broken") || text.equals("lost FAILED"));
            happened.require(LockEffect.Granted.class, SessionEnd.CLOSED);
        }
    }

    private static ServerSettings settings(SocketTransport transport, ServerSettings.@Nullable Tls tls) {
        ServerSettings settings = TestServer.settings(
                "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), CLIENTS, Duration.ofMillis(300));
        settings = TestServer.with(settings, "transport", transport);
        settings = TestServer.with(settings, "maxPendingAnswerBytes", 2000);
        settings = TestServer.with(settings, "perSource", new ServerSettings.PerSource(CLIENTS, CLIENTS, 0));
        return TestServer.with(settings, "tls", tls);
    }

    private static void requireNothing(TestServer test) {
        FlomServer server = test.server;
        assertThat(server.open.get()).as("connections").isZero();
        assertThat(server.pendingAnswerBytes()).as("unread answers").isZero();
        assertThat(server.largeReads.blockedClients()).as("blocked clients").isZero();
        assertThat(server.sources.sourcesRemembered()).as("sources").isZero();
        assertThat(server.sessions.size()).as("sessions").isZero();
        assertThat(test.engine.counts().sessions()).as("sessions in the table").isZero();
        assertThat(Collections.frequency(test.seen, "connected tcp"))
                .isEqualTo(Collections.frequency(test.seen, "disconnected tcp"));
    }

    private static void comeAndGo(TestClient client, Random random) throws IOException {
        try (client) {
            talk(client.socket, random);
            leave(client.socket, client.socket, random);
        }
    }

    private static void comeAndGo(TlsClient client, Random random) throws IOException {
        try (client) {
            if (random.nextInt(10) == 0) {
                client.plain.getOutputStream().write(new byte[] {22, 3, 1, 0});
            } else {
                client.shakeHands();
                talk(client.socket, random);
            }
            leave(client.socket, client.plain, random);
        }
    }

    private static void talk(Socket socket, Random random) throws IOException {
        for (int steps = random.nextInt(4); steps > 0; steps--) {
            StringBuilder text = new StringBuilder();
            for (int messages = random.nextInt(20) == 0 ? 200 : random.nextInt(4); messages > 0; messages--) {
                text.append(message(random));
            }
            if (random.nextInt(8) == 0) {
                text.setLength(text.length() / 2);
            }
            socket.getOutputStream().write(text.toString().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String message(Random random) {
        String name = String.valueOf((char) ('a' + random.nextInt(3)));
        return switch (random.nextInt(10)) {
            case 0 -> TestClient.unlockMessage(name);
            case 1 -> random.nextInt(4) == 0 ? "<nonsense></msg>" : " ";
            case 2 -> TestClient.lockMessage("?a", 5, true);
            case 3 -> TestClient.HEADER + "<msg level=\"3\" verb=\"4\" step=\"8\"></msg>";
            default -> TestClient.lockMessage(name, random.nextInt(6), random.nextBoolean());
        };
    }

    /** @param plain the underlying TCP socket; without TLS, it is the same as {@code socket} */
    private static void leave(Socket socket, Socket plain, Random random) throws IOException {
        switch (random.nextInt(4)) {
            case 0 -> plain.setSoLinger(true, 0);
            case 1 -> {
                plain.shutdownOutput();
                socket.getInputStream().readAllBytes();
            }
            case 2 -> plain.shutdownOutput();
            default -> socket.close();
        }
    }
}
