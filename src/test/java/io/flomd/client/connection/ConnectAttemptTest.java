package io.flomd.client.connection;

import static io.flomd.testing.ScriptedServer.HEADER;
import static io.flomd.testing.ScriptedServer.granted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.Discovery;
import io.flomd.client.DiscoverySettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockCommand;
import io.flomd.testing.FullListener;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedResponder;
import io.flomd.testing.ScriptedServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that every wait of a client can time out, can be interrupted, and is aborted when the client closes. */
@MostlyWaits
class ConnectAttemptTest {
    private static final LockRequest REQUEST = LockRequest.of("r");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration ENDLESS = Duration.ofSeconds(Long.MAX_VALUE, 999_999_999);

    @TempDir
    Path folder;

    /** An address at which a connection attempt hangs. */
    private final class HangingServer implements AutoCloseable {
        private final ServerAddress address;
        private final AutoCloseable server;

        HangingServer(String kind) {
            if (kind.equals("discovery")) {
                ScriptedResponder silent = new ScriptedResponder(List.of());
                server = silent;
                address = new ServerAddress.Multicast("127.0.0.1", silent.port());
            } else if (kind.equals("unix")) {
                Path path = folder.resolve("s");
                server = FullListener.unix(path);
                address = new ServerAddress.Unix(path);
            } else {
                FullListener full = FullListener.tcp();
                server = full;
                address = new ServerAddress.Tcp("127.0.0.1", full.port());
            }
        }

        FlomClient client(Duration limit) {
            return new FlomClient(ClientSettings.builder(address)
                    .reconnectTimeout(Duration.ZERO)
                    .connectTimeout(limit)
                    .discovery(new DiscoverySettings(1, limit, 1))
                    .build());
        }

        @Override
        public void close() throws Exception {
            server.close();
        }
    }

    /** A thread that tries to acquire a lock, and the exception with which it fails. */
    private static final class Waiter {
        final CompletableFuture<Throwable> end = new CompletableFuture<>();
        final Thread thread;

        Waiter(FlomClient client) {
            thread = new Thread(() -> {
                try {
                    client.acquire(REQUEST).release();
                    end.complete(new AssertionError("acquired"));
                } catch (Throwable e) {
                    end.complete(e);
                }
            });
            thread.setDaemon(true);
            thread.start();
        }

        Throwable end() throws Exception {
            return end.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }

        void awaitBlocked() {
            await().atMost(LIMIT)
                    .until(() -> thread.getState() != Thread.State.NEW
                            && List.of(thread.getStackTrace()).stream()
                                    .anyMatch(frame -> frame.getClassName().startsWith("io.flomd.client.FlomClient")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "unix", "discovery"})
    void timesOutWhenServerDoesNotAcceptConnection(String kind) throws Exception {
        try (HangingServer place = new HangingServer(kind);
                FlomClient client = place.client(Duration.ofMillis(300))) {
            assertThat(new Waiter(client).end()).isInstanceOf(ServerUnavailableException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "unix"})
    void nanosecondTimeoutIsNotTreatedAsUnlimited(String kind) throws Exception {
        try (HangingServer place = new HangingServer(kind);
                FlomClient client = new FlomClient(ClientSettings.builder(place.address)
                        .reconnectTimeout(Duration.ZERO)
                        .connectTimeout(Duration.ofNanos(1))
                        .build())) {
            assertThat(new Waiter(client).end()).isInstanceOf(ServerUnavailableException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "unix", "discovery"})
    void abortsConnectingWhenThreadIsInterrupted(String kind) throws Exception {
        try (HangingServer place = new HangingServer(kind);
                FlomClient client = place.client(HOUR)) {
            Waiter waiter = new Waiter(client);
            waiter.awaitBlocked();
            waiter.thread.interrupt();
            assertThat(waiter.end()).isInstanceOf(InterruptedException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "unix", "discovery"})
    void abortsConnectingWhenClientCloses(String kind) throws Exception {
        try (HangingServer place = new HangingServer(kind);
                FlomClient client = place.client(HOUR)) {
            Waiter waiter = new Waiter(client);
            waiter.awaitBlocked();
            client.close();
            assertThat(waiter.end()).isInstanceOf(IllegalStateException.class).hasMessage("the client is closed");
        }
    }

    /** The client holds no locks. If it did, close() would wait for a server in order to release them. */
    @Test
    void abortsAttemptToOpenLeaseWhenClientIsClosed() throws Exception {
        try (HangingServer place = new HangingServer("tcp")) {
            FlomClient client = new FlomClient(ClientSettings.builder(place.address)
                    .lease(HOUR)
                    .reconnectTimeout(Duration.ZERO)
                    .connectTimeout(HOUR)
                    .closeTimeout(HOUR)
                    .build());
            CompletableFuture<HeldLock> waiter = client.acquireAsync(REQUEST);
            CompletableFuture.runAsync(client::close).get(60, TimeUnit.SECONDS);
            assertThatThrownBy(() -> waiter.get(60, TimeUnit.SECONDS)).hasRootCauseMessage("the client is closed");
        }
    }

    @Test
    void honorsLockWaitTimeoutEvenWhenReconnectingHangs() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                FlomClient client = new FlomClient(
                        ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", listener.getLocalPort()))
                                .reconnectTimeout(Duration.ZERO)
                                .connectTimeout(HOUR)
                                .build())) {
            CompletableFuture<Void> server = CompletableFuture.runAsync(() -> {
                try (Socket socket = listener.accept();
                        FullListener full = FullListener.fill(listener)) {
                    awaitMessage(socket);
                    socket.getOutputStream().write(granted(1).text().getBytes(StandardCharsets.UTF_8));
                    awaitMessage(socket);
                    awaitMessage(socket);
                    socket.close();
                    // Keep the accept backlog full until the client is closed.
                    assertThat(new Waited().until(client)).isTrue();
                    full.port();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            });
            client.acquire(REQUEST).release();
            CompletableFuture<Throwable> end = CompletableFuture.supplyAsync(() -> {
                try {
                    client.acquire(REQUEST.waitingAtMost(Duration.ofMillis(500)));
                    return new AssertionError("acquired");
                } catch (Throwable e) {
                    return e;
                }
            });
            assertThat(end.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(LockNotAcquiredException.Reason.TIMEOUT));
            client.close();
            server.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Waits until a client is closed. */
    private static final class Waited {
        boolean until(FlomClient client) {
            await().atMost(LIMIT).until(() -> {
                try {
                    client.acquire(LockRequest.of("probe").waitingAtMost(Duration.ofMillis(1)));
                    return false;
                } catch (IllegalStateException closed) {
                    return true;
                } catch (FlomException notYet) {
                    return false;
                }
            });
            return true;
        }
    }

    private static void awaitMessage(Socket socket) throws Exception {
        StringBuilder text = new StringBuilder();
        while (text.indexOf("</msg>") < 0) {
            text.append((char) socket.getInputStream().read());
        }
    }

    @Test
    void acceptsExtremeDurationsWithoutOverflow() throws Exception {
        try (TestServer server = new TestServer();
                FlomClient client = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp(
                                "127.0.0.1", server.address().getPort()))
                        .reconnectTimeout(Duration.ZERO)
                        .connectTimeout(ENDLESS)
                        .answerTimeout(ENDLESS)
                        .closeTimeout(ENDLESS)
                        .nodeTimeout(ENDLESS)
                        .reconnectTimeout(ENDLESS)
                        .maxIdleConnections(0)
                        .build())) {
            client.acquire(REQUEST.waitingAtMost(ENDLESS)).release();
            Lock lock = client.lock("s");
            assertThat(lock.tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
            lock.unlock();
            assertThat(lock.tryLock(Long.MIN_VALUE, TimeUnit.DAYS)).isTrue();
            lock.unlock();
        }
        assertThat(REQUEST.waitingAtMost(Duration.ofSeconds(Long.MIN_VALUE)).mayWait())
                .isFalse();
        assertThat(REQUEST.waitingAtMost(Duration.ofNanos(1)).waitLimitMillis()).isEqualTo(1);
        assertThat(REQUEST.keepingUnusedFor(Duration.ofNanos(1)).lifespanMillis())
                .isEqualTo(1);
        assertThatThrownBy(() -> REQUEST.keepingUnusedFor(ENDLESS)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> REQUEST.keepingUnusedFor(Duration.ofSeconds(Long.MIN_VALUE)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void rejectsDiscoveryTimeoutBelowOneMillisecond() throws Exception {
        String answer =
                HEADER + "<msg level=\"3\" verb=\"4\" step=\"16\"><network address=\"127.0.0.1\" port=\"7\"/></msg>";
        try (ScriptedResponder responder = new ScriptedResponder(List.of(List.of(answer)))) {
            assertThat(new Discovery(
                                    new ServerAddress.Multicast("127.0.0.1", responder.port()),
                                    null,
                                    new DiscoverySettings(1, ENDLESS, 1),
                                    ClientObserver.NONE)
                            .find())
                    .isEqualTo(new Discovery.Found("127.0.0.1", 7, null));
        }
        assertThatThrownBy(() -> new DiscoverySettings(1, Duration.ofNanos(999_999), 1))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void closesNewConnectionWhenOnConnectedCallbackThrows() {
        ClientObserver failing = new ClientObserver() {
            @Override
            public void onConnected(String server) {
                throw new IllegalStateException("an observer that fails");
            }
        };
        try (TestServer server = new TestServer();
                FlomClient client = new FlomClient(
                        ClientSettings.of(new ServerAddress.Tcp(
                                "127.0.0.1", server.address().getPort())),
                        failing)) {
            assertThatThrownBy(client::connect).hasMessage("an observer that fails");
            await().atMost(LIMIT)
                    .until(() -> server.applied.stream().anyMatch(command -> command instanceof LockCommand.OpenSession)
                            && server.engine.counts().sessions() == 0);
        }
    }

    @Test
    void otherThreadsCanUseConnectionWhileObserverCallbackRuns() throws Exception {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        CompletableFuture<Connection> known = new CompletableFuture<>();
        ClientObserver asking = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                try {
                    answered.complete(
                            CompletableFuture.supplyAsync(() -> known.join().end() == null)
                                            .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                                    != null);
                } catch (InterruptedException | ExecutionException | java.util.concurrent.TimeoutException e) {
                    answered.completeExceptionally(e);
                }
            }
        };
        try (ScriptedServer server = new ScriptedServer(granted(1))) {
            Connection connection = new Connector(
                            ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())), asking)
                    .connect(new ConnectAttempt());
            known.complete(connection);
            connection.send(new io.flomd.wire.FlomMessage.LockRequest(
                    null, REQUEST.resource().bytesAsText(), 5, true, 1, true, 0, true));
            assertThat(answered.get(2 * LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            connection.close();
        }
    }
}
