package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.ServerAddress;
import io.flomd.client.SleepingHost;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;

/** Checks {@link FlomLockRegistry} against the contracts of Spring Integration's registries and locks. */
@MostlyWaits
class FlomLockRegistryTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofHours(1);
    private static final String KEY = "orders";

    private final TestServer server = new TestServer(Instance.LEASES);
    private final ServerPlace place = new ServerPlace(server.address().getPort());
    private final Instance one = new Instance(place.port(), LEASE);
    private final Instance other = new Instance(place.port(), LEASE);
    private final FlomLockRegistry registry = new FlomLockRegistry(one.client, "test");
    private final FlomLockRegistry otherRegistry = new FlomLockRegistry(other.client, "test");
    private final DistributedLock lock = registry.obtain(KEY);
    private final DistributedLock otherLock = otherRegistry.obtain(KEY);

    /** Connects in advance, so that connecting does not use up the time to live of a short lock. */
    @BeforeEach
    void connect() {
        one.client.connect();
        other.client.connect();
    }

    @AfterEach
    void stop() {
        one.close();
        other.close();
        place.close();
        server.close();
    }

    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    private boolean isFree() throws Exception {
        return isFree(KEY);
    }

    private boolean isFree(String key) throws Exception {
        return other.is(() -> {
            DistributedLock asked = otherRegistry.obtain(key);
            boolean isFree = asked.tryLock();
            if (isFree) {
                asked.unlock();
            }
            return isFree;
        });
    }

    private void awaitFree() {
        await().atMost(Instance.LIMIT).until(this::isFree);
    }

    private int waiters() {
        return server.view().resources().stream()
                .mapToInt(resource -> resource.waiters().size())
                .sum();
    }

    @Test
    void returnsSeparateLockForEachKey() throws Exception {
        lock.lock();
        assertThat(isFree()).isFalse();
        assertThat(isFree("orders/7")).isTrue();
        assertThat(isFree("Orders")).isTrue();
        assertThat(isFree("a key\n\u00e4% ".repeat(100))).isTrue();
        assertThat(registry.obtain(KEY)).isEqualTo(lock).hasSameHashCodeAs(lock).isNotEqualTo(otherLock);
        assertThat(new FlomLockRegistry(other.client, "elsewhere").obtain(KEY).tryLock())
                .isTrue();
        lock.unlock();
        awaitFree();
    }

    @Test
    void rejectsEmptyAndNonStringKeys() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> registry.obtain(7))
                .withMessage("the lock key must be a String, not a java.lang.Integer");
        assertThatIllegalArgumentException().isThrownBy(() -> registry.obtain(""));
    }

    @Test
    void blocksWaiterUntilReentrantLockIsFullyReleased() throws Exception {
        lock.lock();
        lock.lock();
        assertThat(registry.obtain(KEY).tryLock()).isTrue();
        CompletableFuture<Boolean> waiter = other.begin(() -> {
            otherLock.lock();
            return true;
        });
        await().atMost(Instance.LIMIT).until(() -> waiters() == 1);
        lock.unlock();
        lock.unlock();
        assertThat(waiter).isNotDone();
        lock.unlock();
        assertThat(waiter.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(lock.tryLock()).isFalse();
    }

    @Test
    void excludesOtherThreadsOfSameProcess() throws Exception {
        lock.lock();
        assertThat(one.is(lock::tryLock)).isFalse();
        assertThat(one.is(() -> lock.tryLock(10, TimeUnit.MILLISECONDS))).isFalse();
        lock.unlock();
        await().atMost(Instance.LIMIT).until(() -> one.is(lock::tryLock));
    }

    @Test
    void blockingAcquisitionWaitsUntilServerIsBack() throws Exception {
        place.end();
        assertThatExceptionOfType(FlomException.class).isThrownBy(lock::tryLock);
        assertThatExceptionOfType(FlomException.class).isThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS));
        CompletableFuture<Boolean> waiter = one.begin(() -> {
            lock.lock();
            return true;
        });
        assertThat(waiter).isNotDone();
        place.begin(server.address().getPort());
        assertThat(waiter.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void lockInterruptiblyThrowsWhenInterrupted() throws Exception {
        lock.lock();
        Thread waiter = new Thread(() -> {
            try {
                otherLock.lockInterruptibly();
            } catch (InterruptedException e) {
                interrupted.complete(Thread.currentThread().isInterrupted());
            }
        });
        waiter.start();
        await().atMost(Instance.LIMIT).until(() -> waiters() == 1);
        waiter.interrupt();
        assertThat(interrupted.get(60, TimeUnit.SECONDS)).isFalse();
        await().atMost(Instance.LIMIT).until(() -> waiters() == 0);
        Thread.currentThread().interrupt();
        assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
        lock.unlock();
        awaitFree();
    }

    @Test
    void preservesInterruptStatusWhenLocking() throws Exception {
        lock.lock();
        Thread waiter = new Thread(() -> {
            otherLock.lock();
            interrupted.complete(Thread.currentThread().isInterrupted());
        });
        waiter.start();
        await().atMost(Instance.LIMIT).until(() -> waiters() == 1);
        waiter.interrupt();
        lock.unlock();
        assertThat(interrupted.get(60, TimeUnit.SECONDS)).isTrue();
        Thread.currentThread().interrupt();
        assertThat(registry.obtain("more").tryLock()).isTrue();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void tryLockWaitsUpToItsTimeout() throws Exception {
        lock.lock();
        long before = System.nanoTime();
        assertThat(other.is(() -> otherLock.tryLock(200, TimeUnit.MILLISECONDS)))
                .isFalse();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        CompletableFuture<Boolean> waiter = other.begin(() -> otherLock.tryLock(60, TimeUnit.SECONDS));
        await().atMost(Instance.LIMIT).until(() -> waiters() == 1);
        lock.unlock();
        assertThat(waiter.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void lockExpiresAfterTimeToLive() throws Exception {
        lock.lock(SHORT);
        assertThat(isFree()).isFalse();
        awaitFree();
        assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
        assertThatExceptionOfType(IllegalStateException.class).isThrownBy(lock::unlock);
        // Wait for the lock, because the release by awaitFree() may still be in flight.
        assertThat(lock.tryLock(LONG, SHORT)).isTrue();
        assertThat(other.is(() -> otherLock.tryLock(LONG, LONG))).isTrue();
        assertThat(lock.tryLock(Duration.ofMillis(10), LONG)).isFalse();
    }

    @Test
    void rejectsZeroAndNegativeTimeToLive() {
        assertThatIllegalArgumentException().isThrownBy(() -> lock.lock(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> lock.tryLock(LONG, Duration.ofSeconds(-1)));
    }

    @Test
    void unlockThrowsWhenThreadIsNotHolder() throws Exception {
        assertThatExceptionOfType(IllegalStateException.class).isThrownBy(lock::unlock);
        lock.lock();
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> one.call(() -> {
                    lock.unlock();
                    return true;
                }))
                .withCauseInstanceOf(IllegalStateException.class);
        assertThat(isFree()).isFalse();
        lock.unlock();
    }

    @Test
    void holderLearnsOfLockLossWhenItTriesToReenterLock() throws Exception {
        lock.lock();
        Instance.revokeAll(server);
        await().atMost(Instance.LIMIT).until(this::isFree);
        // The holder may learn of the revocation a moment after the server has applied it.
        await().pollInSameThread().until(() -> !lock.tryLock());
        // Wait for the lock, because the other instance's release may still be in flight.
        assertThat(lock.tryLock(Instance.LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        Instance.revokeAll(server);
        await().atMost(Instance.LIMIT).until(this::isFree);
        await().pollInSameThread()
                .untilAsserted(() -> assertThatExceptionOfType(ConcurrentModificationException.class)
                        .isThrownBy(lock::lock));
        assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
        lock.lock();
        lock.unlock();
        assertThatExceptionOfType(IllegalStateException.class).isThrownBy(lock::unlock);
    }

    /**
     * This situation arises when a leader's host wakes from sleep, no server answers at first, and the leader therefore
     * steps down.
     */
    @Test
    void canReleaseLockAfterHostWakesFromSleep() throws Exception {
        SleepingHost host = new SleepingHost();
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                .lease(LONG)
                .tryTimeout(Duration.ofMillis(500))
                .build();
        try (FlomClient client = host.client(settings)) {
            DistributedLock leader = new FlomLockRegistry(client, "test").obtain(KEY);
            leader.lock();
            place.freeze();
            host.sleep(LONG);
            assertThat(leader.tryLock()).isFalse();
            place.thaw();
            await().atMost(Instance.LIMIT)
                    .until(() -> client.leaseLeft().orElseThrow().toMillis() > 0);
            assertThat(leader.tryLock(Instance.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            leader.unlock();
            awaitFree();
        }
    }

    @Test
    void interruptsHolderWhenLockIsLost() throws Exception {
        DistributedLock strict = new FlomLockRegistry(one.client, "test", true).obtain(KEY);
        CompletableFuture<Boolean> holder = one.begin(() -> {
            strict.lock();
            try {
                new CountDownLatch(1).await();
                return false;
            } catch (InterruptedException e) {
                assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(strict::unlock);
                return !Thread.currentThread().isInterrupted();
            }
        });
        await().atMost(Instance.LIMIT).until(() -> !isFree());
        Instance.revokeAll(server);
        assertThat(holder.get(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void extendsTimeToLiveWhenLockIsRenewed() throws Exception {
        lock.lock(Duration.ofSeconds(2));
        registry.renewLock(KEY, LONG);
        await().pollDelay(Duration.ofMillis(2500)).atMost(Instance.LIMIT).until(() -> !isFree());
        registry.renewLock(KEY);
        lock.unlock();
        awaitFree();
    }

    @Test
    void rejectsRenewalWhenThreadIsNotHolder() throws Exception {
        assertThatIllegalStateException().isThrownBy(() -> registry.renewLock(KEY));
        lock.lock(SHORT);
        awaitFree();
        assertThatIllegalStateException().isThrownBy(() -> registry.renewLock(KEY, LONG));
        assertThatIllegalStateException().isThrownBy(() -> registry.renewLock(KEY));
    }

    @Test
    void ignoresRenewalWhenLockHasNoTimeToLive() throws Exception {
        try (SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler()) {
            registry.setRenewalTaskScheduler(scheduler);
        }
        lock.lock();
        registry.renewLock(KEY);
        registry.renewLock(KEY, SHORT);
        registry.expireUnusedOlderThan(0);
        await().pollDelay(SHORT.multipliedBy(2)).atMost(Instance.LIMIT).until(() -> !isFree());
        lock.unlock();
    }

    @Test
    void doesNotSupportConditions() {
        assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(lock::newCondition);
    }

    @Test
    void holdsLockWhileCallbackRuns() throws Exception {
        registry.executeLocked(KEY, () -> {
            assertThat(isFree()).isFalse();
        });
        awaitFree();
        assertThat(registry.<Boolean, Exception>executeLocked(KEY, this::isFree))
                .isFalse();
        awaitFree();
        assertThat(registry.<Boolean, Exception>executeLocked(KEY, LONG, this::isFree))
                .isFalse();
        awaitFree();
        assertThat(other.is(otherLock::tryLock)).isTrue();
        assertThatExceptionOfType(TimeoutException.class)
                .isThrownBy(() -> registry.executeLocked(KEY, Duration.ofMillis(10), () -> {}));
    }
}
