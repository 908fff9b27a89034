package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests heartbeats through a proxy that closes connections after five idle seconds. Use {@code -Dbeats=30} to wait for
 * a minute, and {@code -Dheartbeat=20} to measure how soon the default settings detect a hung server.
 */
@Tag("system")
@Tag("together")
class ProxyIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final int BEATS = Integer.getInteger("beats", 6);
    private static final Duration HEARTBEAT = Duration.ofSeconds(Integer.getInteger("heartbeat", 2));

    @TempDir
    Path folder;

    private TestServer server;
    private Haproxy proxy;

    @BeforeEach
    void startProxy() throws IOException {
        server = new TestServer();
        Duration silence = HEARTBEAT.multipliedBy(5).dividedBy(2);
        proxy = new Haproxy(folder, silence, List.of(server.address().getPort()));
    }

    @AfterEach
    void stop() {
        if (proxy != null) {
            proxy.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private FlomClient client(ClientObserver observer) {
        return new FlomClient(
                ClientSettings.builder(proxy.address())
                        .heartbeat(HEARTBEAT)
                        .reconnectTimeout(Duration.ZERO)
                        .build(),
                observer);
    }

    @Test
    void keepsLocksAndWaitingRequestsBeyondProxyIdleTimeout() throws Exception {
        AtomicInteger heard = new AtomicInteger();
        ClientObserver counting = new ClientObserver() {
            @Override
            public void onReceived(Object message) {
                heard.incrementAndGet();
            }
        };
        try (FlomClient holder = client(ClientObserver.NONE);
                FlomClient waiter = client(counting)) {
            HeldLock lock = holder.acquire(LockRequest.of("/backup"));
            CompletableFuture<HeldLock> awaited =
                    CompletableFuture.supplyAsync(() -> waiter.acquireUninterruptibly(LockRequest.of("/backup")));
            await().atMost(LIMIT).until(() -> heard.get() > BEATS);
            assertThat(lock.isHeld()).isTrue();
            assertThat(awaited).isNotDone();
            lock.release();
            assertThat(awaited.get(LIMIT.toSeconds(), TimeUnit.SECONDS).isHeld())
                    .isTrue();
        }
    }

    @Test
    void tellsHolderThatLockIsLostWhenProxyHangs() throws Exception {
        try (FlomClient holder = client(ClientObserver.NONE)) {
            HeldLock lock = holder.acquire(LockRequest.of("/backup"));
            CompletableFuture<LockLoss> told = new CompletableFuture<>();
            lock.onLost(told::complete);
            long start = System.nanoTime();
            signal("STOP");
            LockLoss loss = told.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            System.out.printf("told after %.1f s%n", (System.nanoTime() - start) / 1e9);
            assertThat(loss.detail()).contains(" has not answered for ");
        } finally {
            signal("CONT");
        }
    }

    private void signal(String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(proxy.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }
}
