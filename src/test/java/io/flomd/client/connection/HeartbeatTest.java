package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.SleepDetector;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Await;
import io.flomd.wire.FlomMessage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks that heartbeats detect a server that has stopped answering. */
@MostlyWaits
class HeartbeatTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static ClientSettings settings(int port) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .heartbeat(Duration.ofSeconds(1))
                .answerTimeout(Duration.ofSeconds(1))
                .build();
    }

    @Test
    void holderDetectsHungServer() throws Exception {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.granted(1));
                FlomClient client = new FlomClient(settings(server.port()))) {
            HeldLock lock = client.acquire(LockRequest.of("held"));
            CompletableFuture<LockLoss> told = new CompletableFuture<>();
            lock.onLost(told::complete);
            assertThat(told.get(LIMIT.toSeconds(), TimeUnit.SECONDS).detail()).contains(" has not answered for ");
        }
    }

    /** The "queued" answer has a holder attribute, which identifies the server as flomd and so enables heartbeats. */
    @Test
    void waiterDetectsHungServer() throws Exception {
        String enqueued =
                ScriptedServer.HEADER + "<msg level=\"3\" verb=\"1\" step=\"16\"><answer rc=\"1\" holder=\"\"/></msg>";
        try (ScriptedServer server = new ScriptedServer(new ScriptedServer.Send(enqueued));
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", server.port()))
                                .heartbeat(Duration.ofSeconds(1))
                                .answerTimeout(Duration.ofSeconds(1))
                                .reconnectTimeout(Duration.ZERO)
                                .build())) {
            assertThatThrownBy(() -> client.acquire(LockRequest.of("awaited")))
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining(" has not answered for ");
        }
    }

    @Test
    void startsNoHeartbeatThreadWhenIntervalIsZero() {
        ClientSettings.Builder settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1));
        ConnectionPool pool = new ConnectionPool(1, 1, new Failover(settings.build()));
        Heartbeat none = new Heartbeat(
                pool, settings.heartbeat(Duration.ZERO).build(), new SleepDetector(System::currentTimeMillis));
        none.watch();
        assertThat(none.isRunning()).isFalse();
        Heartbeat some =
                new Heartbeat(pool, settings.heartbeat(LIMIT).build(), new SleepDetector(System::currentTimeMillis));
        some.watch();
        assertThat(some.isRunning()).isTrue();
        some.close();
        await().atMost(LIMIT).until(() -> !some.isRunning());
        assertThatThrownBy(() -> settings.heartbeat(Duration.ofNanos(-1)).build())
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void stillDetectsHungServerAfterOneOfTwoLocksIsReleased() throws Exception {
        try (ScriptedServer server =
                        new ScriptedServer(ScriptedServer.granted(1), new Await(), ScriptedServer.granted(2));
                FlomClient client = new FlomClient(settings(server.port()))) {
            HeldLock released = client.acquire(LockRequest.of("released"));
            HeldLock kept = client.acquire(LockRequest.of("kept"));
            assertThat(server.connections()).isEqualTo(1);
            released.release();
            await().atMost(LIMIT).until(() -> !kept.isHeld());
            assertThat(kept.loss()).satisfies(loss -> {
                assertThat(loss.kind()).isEqualTo(LockLoss.Kind.CONNECTION_BROKEN);
                assertThat(loss.detail()).startsWith("server 127.0.0.1:").contains(" has not answered for ");
            });
        }
    }

    /**
     * Use a long heartbeat interval, so that the answer timeout expires first. If a missed heartbeat closed the
     * connection, the client would retry the request on a new connection.
     */
    @Test
    void losesHeldLocksWhenServerStopsAnsweringRequests() throws Exception {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.granted(1));
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", server.port()))
                                .heartbeat(LIMIT.dividedBy(2))
                                .answerTimeout(Duration.ofSeconds(1))
                                .build())) {
            HeldLock kept = client.acquire(LockRequest.of("kept"));
            assertThatThrownBy(() -> client.acquire(LockRequest.of("asked"))).isInstanceOf(FlomException.class);
            await().atMost(LIMIT).until(() -> !kept.isHeld());
        }
    }

    @Test
    void heartbeatToHealthyServerHasNoSideEffects() throws Exception {
        List<Object> received = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                received.add(message);
            }
        };
        try (TestServer server = new TestServer();
                FlomClient client = new FlomClient(settings(server.address().getPort()), observer)) {
            HeldLock released = client.acquire(LockRequest.of("released"));
            HeldLock kept = client.acquire(LockRequest.of("kept"));
            released.release();
            await().atMost(LIMIT).until(() -> received.size() >= 3);
            assertThat(received.get(2))
                    .isInstanceOfSatisfying(
                            FlomMessage.LockAnswer.class,
                            answer -> assertThat(answer.rc()).isEqualTo(-14));
            try (HeldLock next = client.acquire(LockRequest.of("released"))) {
                assertThat(next.isHeld()).isTrue();
                assertThat(kept.isHeld()).isTrue();
            }
            assertThat(server.violations()).isEmpty();
        }
    }

    @Test
    void waitingRequestIsStillGrantedAfterClientSendsHeartbeat() throws Exception {
        List<Object> received = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                received.add(message);
            }
        };
        try (TestServer server = new TestServer();
                FlomClient other = new FlomClient(settings(server.address().getPort()));
                FlomClient client = new FlomClient(settings(server.address().getPort()), observer)) {
            HeldLock held = other.acquire(LockRequest.of("awaited"));
            CompletableFuture<HeldLock> waiter =
                    CompletableFuture.supplyAsync(() -> client.acquireUninterruptibly(LockRequest.of("awaited")));
            await().atMost(LIMIT).until(() -> received.size() >= 2);
            held.release();
            assertThat(waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS).isHeld()).isTrue();
        }
    }
}
