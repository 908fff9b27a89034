package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a client with a lease agrees with the server on which locks it holds, despite failing listeners and
 * network faults.
 */
@MostlyWaits
class LeaseLockHandleTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.of("r");

    private final ServerPlace place = new ServerPlace(server.address().getPort());
    private final FlomClient other = client(false);

    @AfterEach
    void closePlace() {
        place.close();
    }

    private ClientSettings.Builder settings(long leaseSeconds) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                .lease(Duration.ofSeconds(leaseSeconds));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withdrawsWaitingRequestsWhenClientDetachesFromLease(boolean isDisconnected) throws Exception {
        HeldLock busy = other.acquire(REQUEST);
        FlomClient client = new FlomClient(settings(30).build());
        client.acquire(LockRequest.of("left"));
        List<CompletableFuture<HeldLock>> waiting = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            waiting.add(CompletableFuture.supplyAsync(() -> client.acquireUninterruptibly(REQUEST)));
        }
        await().atMost(LIMIT).until(() -> waiters() == 3);
        if (isDisconnected) {
            place.end();
            place.begin(server.address().getPort());
        }
        String key = client.leave(Duration.ofMinutes(10));
        for (CompletableFuture<HeldLock> one : waiting) {
            assertThatThrownBy(() -> one.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .hasRootCauseMessage("the client is closed");
        }
        assertThat(waiters()).isZero();
        busy.release();
        other.acquire(REQUEST).release();
        assertThat(other.tryAcquire(LockRequest.of("left").notWaiting())).isEmpty();
        assertThat(other.release(key)).isTrue();
    }

    @Test
    void reportsLostLockEvenIfListenersOfAnotherLockThrowOrBlock() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        try (FlomClient client = new FlomClient(settings(3).build())) {
            HeldLock kept = client.acquire(REQUEST);
            CompletableFuture<LockLoss> told = new CompletableFuture<>();
            kept.onLost(told::complete);
            HeldLock ending = client.acquire(LockRequest.of("ending"));
            ending.onLost(loss -> {
                // Swallow the exception, so that it does not fail an unrelated test that watches for uncaught ones.
                Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {});
                throw new IllegalStateException("a listener that fails");
            });
            ending.onLost(loss -> awaitQuietly(end));
            revoke(LockRequest.of("ending"));
            await().atMost(LIMIT).until(() -> !ending.isHeld());
            place.freeze();
            assertThat(told.get(LIMIT.toSeconds(), TimeUnit.SECONDS).kind()).isEqualTo(LockLoss.Kind.CONNECTION_BROKEN);
            assertThat(kept.isHeld()).isFalse();
            place.thaw();
            client.acquire(REQUEST).release();
        } finally {
            end.countDown();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void renewsLeaseOnNewConnectionWhenOldOneHangs() throws Exception {
        try (FlomClient client = new FlomClient(settings(10).build())) {
            HeldLock lock = client.acquire(REQUEST);
            for (int i = 0; i < 2; i++) {
                long leftMillis = client.leaseLeft().orElseThrow().toMillis();
                place.strand();
                // Wait until the lease's remaining time falls and then rises again. It can rise only if the client has
                // renewed the lease on a new connection.
                await().atMost(LIMIT)
                        .until(() -> client.leaseLeft().orElseThrow().toMillis() < leftMillis - 1000);
                await().atMost(LIMIT)
                        .until(() -> client.leaseLeft().orElseThrow().toMillis() > leftMillis - 1000);
                assertThat(lock.isHeld()).isTrue();
            }
        }
    }

    /**
     * The network is cut right after the grant. The client's job is still running, so no other host may get the lock
     * and repeat the job.
     */
    @Test
    void honorsKeepTimeAfterClientLosesContact() throws Exception {
        try (FlomClient client = new FlomClient(settings(3).build())) {
            client.acquire(LockRequest.of("plain"));
            client.acquire(REQUEST.keepFor(Duration.ofHours(1)));
            place.freeze();
            // This lock has no keep time, so it becomes free as soon as the lease has expired.
            other.acquire(LockRequest.of("plain").waitingAtMost(LIMIT));
            assertThat(other.tryAcquire(REQUEST.notWaiting())).isEmpty();
            place.thaw();
        }
    }

    @Test
    void givesUpLockWhenExtensionIsNotConfirmedInTime() throws Exception {
        try (FlomClient client = new FlomClient(settings(60).build())) {
            HeldLock lock = client.acquire(REQUEST.holdFor(Duration.ofSeconds(2)));
            place.holdAnswers();
            lock.extend(Duration.ofHours(1));
            await().pollInSameThread().atMost(LIMIT).until(() -> !lock.isHeld());
            other.acquire(REQUEST).release();
            place.thaw();
        }
    }

    @Test
    void tryExtendReturnsWhetherServerConfirmedExtension() throws Exception {
        try (FlomClient client =
                new FlomClient(settings(60).tryTimeout(Duration.ofSeconds(2)).build())) {
            HeldLock lock = client.acquire(REQUEST.holdFor(Duration.ofMinutes(1)));
            assertThat(lock.tryExtend(Duration.ofMinutes(2))).isTrue();
            assertThatThrownBy(() -> lock.tryExtend(Duration.ofDays(400)))
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining("refused to extend or keep the lock");
            place.holdAnswers();
            assertThat(lock.tryExtend(Duration.ofMinutes(3))).isFalse();
            place.thaw();
            assertThat(lock.tryExtend(Duration.ofMinutes(4))).isTrue();
            lock.release();
            assertThatThrownBy(() -> lock.tryExtend(Duration.ofMinutes(2))).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void lockExpiresAfterHoldTimePassedToTryLock() throws Exception {
        try (FlomClient client = new FlomClient(settings(60).build())) {
            FlomLock lock = client.lock("r");
            assertThat(lock.tryLock(30_000, 500, TimeUnit.MILLISECONDS)).isTrue();
            await().pollInSameThread().atMost(LIMIT).until(() -> !lock.isHeld());
            assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
            assertThat(lock.tryLock(30, 2, TimeUnit.SECONDS)).isTrue();
            assertThat(lock.tryLock(30, 3600, TimeUnit.SECONDS)).isTrue();
            lock.unlock();
            client.acquire(LockRequest.of("s").keepFor(Duration.ofSeconds(3))).release();
            client.acquire(LockRequest.of("s")).release();
            assertThat(lock.isHeld()).isTrue();
            lock.unlock();
            assertThat(lock.tryLock(30, -1, TimeUnit.SECONDS)).isTrue();
            lock.unlock();
            assertThatThrownBy(() -> other.lock("r").tryLock(1, 1, TimeUnit.SECONDS))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("requires a client with a lease");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tryLockTimesOutWhenServerIsFrozen(boolean hasLease) throws Exception {
        ClientSettings.Builder settings = settings(60).tryTimeout(Duration.ofSeconds(1));
        try (FlomClient client = new FlomClient(
                hasLease ? settings.build() : settings.lease(null).build())) {
            client.acquire(LockRequest.of("s"));
            place.freeze();
            long beginNanos = System.nanoTime();
            assertThatThrownBy(() -> client.lock("r").tryLock())
                    .isExactlyInstanceOf(FlomException.class)
                    .hasMessageContaining("answer");
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos)).isLessThan(Duration.ofSeconds(15));
            place.thaw();
        }
    }
}
