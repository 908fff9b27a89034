package io.flomd.client.connection;

import static io.flomd.testing.ScriptedServer.granted;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.Failover;
import io.flomd.client.transport.Transport;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Await;
import io.flomd.testing.ScriptedServer.Close;
import io.flomd.testing.ScriptedServer.Step;
import io.flomd.wire.FlomMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Checks that listeners learn of a closed connection or a lost lock, whatever else fails. */
class ConnectionTest {
    private static final LockRequest REQUEST = LockRequest.of("r");
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static ClientSettings settings(ScriptedServer server) {
        return ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port()));
    }

    /** A transport that delivers no data until it is closed. */
    private static final class Silence implements Transport {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public int read(byte[] buffer) throws IOException {
            try {
                closed.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            return -1;
        }

        @Override
        public void write(byte[] bytes) {}

        @Override
        public void shutdownOutput() {
            close();
        }

        @Override
        public void close() {
            closed.countDown();
        }

        @Override
        public String server() {
            return "silence";
        }
    }

    @Test
    void notifiesNewOwnerOfCloseWhenConnectionIsTakenWhileBeingAddedToPool() throws Exception {
        ConnectionPool idle =
                new ConnectionPool(1, 1, new Failover(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", 1))));
        CyclicBarrier start = new CyclicBarrier(2);
        for (int round = 0; round < 2_000; round++) {
            Silence transport = new Silence();
            Connection connection = Connection.start(transport, 1, ClientObserver.NONE);
            CountDownLatch told = new CountDownLatch(1);
            CompletableFuture<Void> taker = CompletableFuture.runAsync(() -> {
                meet(start);
                Connection taken = idle.take(REQUEST, false);
                while (taken == null) {
                    Thread.onSpinWait();
                    taken = idle.take(REQUEST, false);
                }
                taken.onEnd(end -> told.countDown());
            });
            meet(start);
            assertThat(idle.addIdle(connection)).isTrue();
            taker.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            transport.close();
            assertThat(told.await(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("told of the end in round %d", round)
                    .isTrue();
        }
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void notifiesAllListenersOfLostLockEvenIfSomeThrow() throws InterruptedException {
        CompletableFuture<LockLoss> told = new CompletableFuture<>();
        try (ScriptedServer server = new ScriptedServer(granted(7), new Await(), new Close());
                FlomClient client = new FlomClient(settings(server))) {
            HeldLock lock = client.acquire(REQUEST);
            for (boolean isError : new boolean[] {true, false}) {
                lock.onLost(loss -> {
                    // Swallow the exception, so that it does not fail an unrelated test that watches for uncaught ones.
                    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {});
                    if (isError) {
                        throw new AssertionError("a listener that fails");
                    }
                    throw new IllegalStateException("a listener that fails");
                });
            }
            lock.onLost(told::complete);
            server.close();
            assertThat(told).succeedsWithin(LIMIT);
        }
    }

    @Test
    void closesConnectionWhenObserverThrowsOnReceivedMessage() throws InterruptedException {
        AtomicInteger messages = new AtomicInteger();
        ClientObserver failing = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                if (messages.incrementAndGet() > 1) {
                    throw new IllegalStateException("an observer that fails");
                }
            }
        };
        CompletableFuture<LockLoss> told = new CompletableFuture<>();
        try (ScriptedServer server = new ScriptedServer(granted(7), new Await(), later(24, 0));
                FlomClient client = new FlomClient(settings(server), failing)) {
            Connection connection = new Connector(settings(server), failing).connect(new ConnectAttempt());
            connection.onEnd(end -> told.complete(end.asLoss()));
            connection.send(request(client));
            connection.send(request(client));
            assertThat(told).succeedsWithin(LIMIT);
            assertThat(told.join().detail()).contains("an observer that fails");
        }
    }

    private static FlomMessage request(FlomClient client) {
        return new FlomMessage.LockRequest(client.settings().peerId(), "r", 5, true, 1, true, 0, true);
    }

    @Test
    void closesConnectionAfterTooManyUnsolicitedAnswers() throws InterruptedException {
        List<Step> script = new ArrayList<>(List.of(granted(7)));
        for (int i = 0; i <= PendingAnswers.MAX_UNSOLICITED_ANSWERS; i++) {
            script.add(later(24, 1));
        }
        CompletableFuture<LockLoss> told = new CompletableFuture<>();
        try (ScriptedServer server = new ScriptedServer(script);
                FlomClient client = new FlomClient(settings(server))) {
            client.acquire(REQUEST).onLost(told::complete);
            assertThat(told).succeedsWithin(LIMIT);
            assertThat(told.join().kind()).isEqualTo(LockLoss.Kind.PROTOCOL_ERROR);
        }
    }

    @Test
    void toleratesLimitedNumberOfUnsolicitedReplies() throws InterruptedException {
        List<Step> script = new ArrayList<>(List.of(granted(7)));
        for (int i = 0; i < PendingAnswers.MAX_UNSOLICITED_ANSWERS; i++) {
            script.add(later(24, 1));
        }
        script.add(new Await());
        AtomicInteger messages = new AtomicInteger();
        ClientObserver counting = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                messages.incrementAndGet();
            }
        };
        try (ScriptedServer server = new ScriptedServer(script);
                FlomClient client = new FlomClient(settings(server), counting)) {
            HeldLock lock = client.acquire(REQUEST);
            await().atMost(LIMIT).until(() -> messages.get() == PendingAnswers.MAX_UNSOLICITED_ANSWERS + 1);
            assertThat(lock.isHeld()).isTrue();
            lock.release();
        }
    }
}
