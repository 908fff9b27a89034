package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.EngineClock;
import io.flomd.resource.LockMode;
import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client against a real server, mostly with many locks or threads. */
@MostlyWaits
class ManyLocksTest {
    private static final int LOCKS = 1000;

    private TestServer server;
    private FlomClient client;

    @BeforeEach
    void start() {
        ServerSettings settings = TestServer.settings(
                "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), LOCKS + 10, Duration.ofSeconds(10));
        server = new TestServer(settings, EngineClock.WALL);
        client = client();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private FlomClient client() {
        return new FlomClient(ClientSettings.of(
                new ServerAddress.Tcp("127.0.0.1", server.address().getPort())));
    }

    private long holders() {
        return server.view().resources().stream()
                .mapToLong(resource -> resource.holders().size())
                .sum();
    }

    @Test
    void oneClientHoldsAThousandLocksAtOnce() throws InterruptedException {
        List<HeldLock> locks = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            locks.add(client.acquire(LockRequest.of("r" + i)));
        }
        assertThat(holders()).isEqualTo(LOCKS);
        long lastToken = 0;
        for (HeldLock lock : locks) {
            assertThat(lock.token().orElseThrow()).isGreaterThan(lastToken);
            lastToken = lock.token().orElseThrow();
        }
        locks.forEach(HeldLock::release);
        await().until(() -> holders() == 0);
        assertThat(client.pool.idle()).isEqualTo(1);
    }

    @Test
    void reportsLossOfThousandLocksWhenServerStops() throws InterruptedException {
        List<CompletableFuture<LockLoss>> losses = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            CompletableFuture<LockLoss> loss = new CompletableFuture<>();
            client.acquire(LockRequest.of("r" + i)).onLost(loss::complete);
            losses.add(loss);
        }
        server.close();
        assertThat(CompletableFuture.allOf(losses.toArray(new CompletableFuture<?>[0])))
                .succeedsWithin(Duration.ofSeconds(10));
    }

    /** The test holds the monitor of the first lock, so that reporting the loss must not depend on it. */
    @Test
    void lossIsAvailableAsSoonAsIsHeldReturnsFalse() throws InterruptedException {
        HeldLock first = client.acquire(LockRequest.of("r"));
        HeldLock single = client.acquire(LockRequest.of("s"));
        HeldLock several = client.acquire(LockRequest.of("t").and(LockRequest.of("u")));
        synchronized (first) {
            server.close();
            for (HeldLock lock : List.of(single, several)) {
                await().pollInSameThread().until(() -> !lock.isHeld());
                assertThat(lock.loss()).isNotNull();
            }
        }
        assertThat(several.loss().detail()).endsWith("closed the connection");
    }

    @Test
    void flomLockExcludesOtherThreads() throws Exception {
        int threads = 8;
        int rounds = 50;
        int[] counter = {0};
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            Lock lock = client.lock("counter");
            all.add(CompletableFuture.runAsync(() -> {
                for (int i = 0; i < rounds; i++) {
                    lock.lock();
                    try {
                        counter[0]++;
                    } finally {
                        lock.unlock();
                    }
                }
            }));
        }
        for (CompletableFuture<Void> one : all) {
            one.get(30, TimeUnit.SECONDS);
        }
        assertThat(counter[0]).isEqualTo(threads * rounds);
    }

    @Test
    void mapsEveryTextToItsOwnExclusiveLock() {
        Set<String> texts = NamedThings.texts(new Random(30), LOCKS);
        // Leave out paths, because they conflict with related paths and with the same text without the slash.
        texts.removeIf(text -> text.startsWith("/"));
        for (String text : texts) {
            assertThat(client.lock(text).tryLock()).as("first '%s'", text).isTrue();
        }
        assertThat(holders()).isEqualTo(texts.size());
        try (FlomClient other = client()) {
            for (String text : texts) {
                assertThat(other.lock(text).tryLock()).as("second '%s'", text).isFalse();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.ReportJob", "nightly.sh", "x[3]", "_s_x[2]", "order-42", "lock:order:42"})
    void treatsTypicalNamesAsSingleLocks(String name) throws InterruptedException {
        LockRequest reading = LockRequest.ofText(name).withMode(LockMode.PR).notWaiting();
        client.lock(name).lock();
        try (FlomClient other = client()) {
            assertThat(other.lock(name).tryLock()).isFalse();
            assertThat(other.tryAcquire(reading)).isEmpty();
            client.lock(name).unlock();
            try (HeldLock first = client.acquire(reading);
                    HeldLock second = other.acquire(reading)) {
                assertThat(first.resource()).isEqualTo(second.resource());
            }
        }
    }

    @Test
    void allViewsOfANameAreTheSameLock() {
        client.lock("r").lock();
        assertThat(client.lock("r")).isEqualTo(client.lock("r")).hasSameHashCodeAs(client.lock("r"));
        assertThat(client.lock("r")).isNotEqualTo(client.lock("s"));
        assertThatThrownBy(() -> client.lock("s").unlock()).isInstanceOf(IllegalMonitorStateException.class);
        client.lock("r").unlock();
        assertThatThrownBy(() -> client.lock("r").unlock()).isInstanceOf(IllegalMonitorStateException.class);
        assertThat(client.lock("r").tryLock()).isTrue();
        client.lock("r").unlock();
        try (FlomClient other = client()) {
            assertThat(other.lock("r")).isNotEqualTo(client.lock("r"));
        }
    }

    @Test
    void flomLockFollowsLockContract() throws Exception {
        Lock lock = client.lock("r");
        assertThat(lock.tryLock()).isTrue();
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
        try (FlomClient other = client()) {
            Lock same = other.lock("r");
            assertThat(same.tryLock()).isFalse();
            assertThat(same.tryLock(50, TimeUnit.MILLISECONDS)).isFalse();
            assertThatThrownBy(same::unlock).isInstanceOf(IllegalMonitorStateException.class);
            CompletableFuture<Boolean> waiter = CompletableFuture.supplyAsync(() -> {
                Thread.currentThread().interrupt();
                same.lock();
                boolean interruptKept = Thread.interrupted();
                same.unlock();
                return interruptKept;
            });
            await().until(() -> server.view().resources().stream()
                    .anyMatch(resource -> !resource.waiters().isEmpty()));
            lock.unlock();
            assertThat(waiter.get(60, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void reusesConnectionAfterRefusalButNotAfterTimeout() throws InterruptedException {
        client.acquire(LockRequest.of("r")).release();
        try (FlomClient other = client();
                HeldLock held = other.acquire(LockRequest.of("r"))) {
            assertThat(held.isHeld()).isTrue();
            assertThat(client.tryAcquire(LockRequest.of("r").notWaiting())).isEmpty();
            assertThat(client.pool.idle()).isEqualTo(1);
            assertThat(client.tryAcquire(LockRequest.of("r").waitingAtMost(Duration.ofMillis(30))))
                    .isEmpty();
            assertThat(client.pool.idle()).isZero();
        }
    }

    @Test
    void leaksNoConnectionsAfterConcurrentRefusals() throws Exception {
        try (FlomClient other = client();
                HeldLock held = other.acquire(LockRequest.of("r"))) {
            List<CompletableFuture<Void>> all = new ArrayList<>();
            ExecutorService threads = Executors.newFixedThreadPool(64);
            for (int t = 0; t < 64; t++) {
                all.add(CompletableFuture.runAsync(
                        () -> {
                            // Acquire a lock first. A connection is reused only after a grant has shown that the server
                            // is flomd.
                            String own = "own" + Thread.currentThread().getId();
                            for (int i = 0; i < 10; i++) {
                                try (HeldLock mine = client.acquire(LockRequest.of(own))) {
                                    assertThat(mine.isHeld()).isTrue();
                                } catch (InterruptedException e) {
                                    throw new IllegalStateException(e);
                                }
                                assertThat(refusedAtOnce()).isTrue();
                            }
                        },
                        threads));
            }
            for (CompletableFuture<Void> one : all) {
                one.get(60, TimeUnit.SECONDS);
            }
            threads.shutdown();
            assertThat(held.isHeld()).isTrue();
            int kept = client.pool.idle();
            assertThat(kept).isLessThanOrEqualTo(client.settings().maxIdleConnections());
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> server.engine.counts().sessions() == kept + 1);
            client.close();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> server.engine.counts().sessions() == 1);
        }
    }

    private boolean refusedAtOnce() {
        try {
            return client.tryAcquire(LockRequest.of("r").notWaiting()).isEmpty();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void closeNotifiesHoldersBeforeReleasingTheirLocks() throws Exception {
        List<LockLoss> losses = new CopyOnWriteArrayList<>();
        HeldLock lock = client.acquire(LockRequest.of("r"));
        HeldLock released = client.acquire(LockRequest.of("s"));
        lock.onLost(loss -> {
            // No other client has the lock before its holder is notified.
            assertThat(holders()).isPositive();
            losses.add(loss);
        });
        lock.onLost(loss -> {
            throw new IllegalStateException("a listener that fails");
        });
        released.onLost(losses::add);
        released.release();
        client.lock("view").lock();
        assertThatThrownBy(client::close).hasMessage("a listener that fails");
        client.close();
        assertThat(losses).extracting(LockLoss::kind).containsExactly(LockLoss.Kind.CLOSED_BY_CLIENT);
        assertThat(lock.loss()).isEqualTo(losses.get(0));
        assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class).hasMessageContaining("closed");
        assertThatThrownBy(client.lock("view")::unlock).isInstanceOf(LockLostException.class);
        released.release();
        await().until(() -> holders() == 0);
    }

    @Test
    void closeAbortsWaitingRequests() throws Exception {
        try (FlomClient other = client();
                HeldLock held = other.acquire(LockRequest.of("r"))) {
            client.acquire(LockRequest.of("other")).release();
            CompletableFuture<HeldLock> waiter = CompletableFuture.supplyAsync(() -> {
                try {
                    return client.acquire(LockRequest.of("r"));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            await().until(() -> server.view().resources().stream()
                    .anyMatch(resource -> !resource.waiters().isEmpty()));
            client.close();
            assertThatThrownBy(() -> waiter.get(30, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("the client is closed");
            assertThat(held.isHeld()).isTrue();
        }
    }
}
