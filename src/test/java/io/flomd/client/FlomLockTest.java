package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.resource.LockMode;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@link FlomLock} follows the contracts of {@link Lock} and
 * {@link java.util.concurrent.locks.ReentrantLock}.
 */
@MostlyWaits
class FlomLockTest extends ClientFixture {
    private final ServerPlace place = new ServerPlace(server.address().getPort());
    private final FlomClient client = client();

    private FlomClient client() {
        return new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", place.port())));
    }

    @AfterEach
    void closePlace() {
        client.close();
        place.close();
    }

    @Test
    void isReentrantAndReleasesOnLastUnlock() throws Exception {
        Lock lock = client.lock("r");
        lock.lock();
        assertThat(lock.tryLock()).isTrue();
        client.lock("r").lockInterruptibly();
        assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
        assertThat(holders()).isEqualTo(1);
        for (int i = 0; i < 3; i++) {
            lock.unlock();
            assertThat(holders()).isEqualTo(1);
            assertThat(CompletableFuture.supplyAsync(lock::tryLock).get(60, TimeUnit.SECONDS))
                    .isFalse();
        }
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        await().atMost(LIMIT).until(() -> holders() == 0);
    }

    @Test
    void throwsWhenInterruptedThreadReentersLock() {
        Lock lock = client.lock("r");
        lock.lock();
        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        lock.unlock();
    }

    @Test
    void reportsLockAsNotHeldAfterLoss() {
        FlomLock lock = client.lock("r");
        assertThat(lock.isHeld()).isFalse();
        assertThatThrownBy(() -> lock.onLost(loss -> {})).isInstanceOf(IllegalMonitorStateException.class);
        List<LockLoss> losses = new CopyOnWriteArrayList<>();
        for (int i = 1; i <= 3; i++) {
            assertThat(lock.tryLock()).isTrue();
            assertThat(lock.isHeld()).isTrue();
            lock.onLost(losses::add);
            place.end();
            int number = i;
            await().atMost(LIMIT).until(() -> losses.size() == number);
            assertThat(lock.isHeld()).isFalse();
            place.begin(server.address().getPort());
            await().atMost(LIMIT).until(() -> holders() == 0);
            assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void refusesReentryUntilLostLockIsUnlocked() {
        FlomLock lock = client.lock("r");
        lock.lock();
        place.end();
        await().atMost(LIMIT).until(() -> !lock.isHeld());
        place.begin(server.address().getPort());
        await().atMost(LIMIT).until(() -> holders() == 0);
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(lock::tryLock).isInstanceOf(LockLostException.class);
            assertThatThrownBy(client.readWriteLock("r").readLock()::lock).isInstanceOf(LockLostException.class);
            assertThat(holders()).isZero();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        await().atMost(LIMIT).until(() -> holders() == 0);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void reportsLockLossOnEveryNestedUnlock() {
        FlomLock lock = client.lock("r");
        lock.lock();
        lock.lock();
        place.end();
        await().atMost(LIMIT).until(() -> !lock.isHeld());
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @ParameterizedTest
    @EnumSource(LockMode.class)
    void refusesReentryInStrongerMode(LockMode held) {
        LockRequest request = LockRequest.of("r");
        Lock outer = client.lock(request.withMode(held));
        outer.lock();
        for (LockMode wanted : LockMode.values()) {
            Lock inner = client.lock(request.withMode(wanted));
            boolean isLess = true;
            for (LockMode other : LockMode.values()) {
                isLess &= wanted.isCompatibleWith(other) || !held.isCompatibleWith(other);
            }
            if (isLess) {
                assertThat(inner.tryLock()).isTrue();
                inner.unlock();
            } else {
                assertThatThrownBy(inner::tryLock)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining(held.name())
                        .hasMessageContaining(wanted.name());
            }
        }
        outer.unlock();
        await().atMost(LIMIT).until(() -> holders() == 0);
    }

    @Test
    void rejectsReentryThatNeedsMoreSemaphorePermits() {
        LockRequest request = LockRequest.of("n[5]").withQuantity(3);
        client.lock(request).lock();
        assertThat(client.lock(request.withQuantity(2)).tryLock()).isTrue();
        assertThatThrownBy(() -> client.lock(request.withQuantity(4)).tryLock())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("quantity 4");
    }

    @Test
    void ignoresTimeoutAndResourceLifespanWhenComparingLocks() {
        LockRequest request = LockRequest.of("r");
        Lock longer = client.lock(request.keepingUnusedFor(Duration.ofHours(1)));
        Lock plain = client.lock(request.waitingAtMost(LIMIT));
        assertThat(longer).isEqualTo(plain).hasSameHashCodeAs(plain).isNotEqualTo(client.lock("s"));
        assertThat(plain).isNotEqualTo(client.lock(request.withMode(LockMode.PR)));
        longer.lock();
        plain.unlock();
        assertThatThrownBy(longer::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void timeoutMessagePointsOutThatClientItselfHoldsLock() throws Exception {
        LockRequest request = LockRequest.of("/a").waitingAtMost(Duration.ofMillis(20));
        try (HeldLock held = client.acquire(request.waitingForever());
                FlomClient other = client()) {
            assertThat(held.isHeld()).isTrue();
            assertThatThrownBy(() -> client.acquire(request))
                    .hasMessageContaining("this client already holds the lock");
            assertThatThrownBy(() -> client.acquire(LockRequest.of("/a/b").waitingAtMost(Duration.ofMillis(20))))
                    .hasMessageContaining("this client already holds the lock");
            assertThatThrownBy(() -> other.acquire(request)).hasMessageNotContaining("itself");
        }
    }

    @Test
    void readersShareLockAndWriterExcludesThem() throws Exception {
        FlomReadWriteLock lock = client.readWriteLock("/rw");
        try (FlomClient other = client()) {
            FlomReadWriteLock same = other.readWriteLock("/rw");
            lock.readLock().lock();
            assertThat(same.readLock().tryLock()).isTrue();
            assertThat(same.writeLock()).isNotEqualTo(same.readLock());
            same.readLock().unlock();
            assertThatThrownBy(() -> lock.writeLock().lock()).isInstanceOf(IllegalStateException.class);
            lock.readLock().unlock();
            lock.writeLock().lock();
            lock.readLock().lock();
            assertThat(same.readLock().tryLock()).isFalse();
            lock.readLock().unlock();
            lock.writeLock().unlock();
            same.writeLock().lock();
        }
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
    void treatsLockObjectsWithSameNameAsSameLock() {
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
    void followsContractOfJavaLockInterface() throws Exception {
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

    @ParameterizedTest
    @ValueSource(strings = {"com.example.ReportJob", "nightly.sh", "x[3]", "_s_x[2]", "order-42", "lock:order:42"})
    void acceptsCommonNamingStylesAsLockNames(String name) throws InterruptedException {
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
}
