package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.transport.SleepDetector;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that after a system sleep, a client considers a lock held only once a server has confirmed the lock. Merely
 * changing the wall clock must not cause a lock to be lost.
 */
@MostlyWaits
class SleepDetectorTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.of("r");

    private final ServerPlace place = new ServerPlace(server.address().getPort());
    /** How far the wall clock was set forward, or how long the host slept, in milliseconds. */
    private final AtomicLong jumpMillis = new AtomicLong();

    @AfterEach
    void closePlace() {
        place.close();
    }

    @Override
    FlomClient client(boolean hasLease) {
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                .lease(hasLease ? Duration.ofHours(1) : null)
                .heartbeat(Duration.ZERO)
                .tryTimeout(Duration.ofMillis(500))
                .build();
        return new FlomClient(settings, ClientObserver.NONE, () -> System.currentTimeMillis() + jumpMillis.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsLockWhenWallClockIsAdjusted(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            HeldLock lock = client.acquire(REQUEST);
            for (long millis : new long[] {3_600_000, 3_600_050, 0, -3_600_000, 7_200_000}) {
                jumpMillis.set(millis);
                assertThat(lock.isHeld()).isTrue();
            }
            lock.release();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revalidatesLockAfterSystemSleep(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            HeldLock lock = client.acquire(REQUEST);
            place.freeze();
            assertThat(lock.isHeld()).isTrue();
            jumpMillis.set(10_000);
            assertThat(lock.isHeld()).isFalse();
            assertThat(client.leaseLeft()).isEqualTo(hasLease ? Optional.of(Duration.ZERO) : Optional.empty());
            assertThat(lock.loss()).isNull();
            place.thaw();
            await().atMost(LIMIT).until(lock::isHeld);
            lock.release();
        }
    }

    @Test
    void detectsLockLossAfterSystemSleep() throws Exception {
        try (FlomClient client = client(false)) {
            HeldLock lock = client.acquire(REQUEST);
            place.freeze();
            place.end();
            jumpMillis.set(10_000);
            assertThat(lock.isHeld()).isFalse();
            place.thaw();
        }
    }

    /** The thread cannot reenter the lock from before the sleep, and that lock must not stay held at the server. */
    @Test
    void losesLockWhenServerIsUnreachableAfterSystemSleep() throws Exception {
        try (FlomClient client = client(false);
                FlomClient other = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", server.address().getPort())))) {
            FlomLock lock = client.readWriteLock("r").readLock();
            lock.lock();
            place.strand();
            jumpMillis.set(10_000);
            assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
            place.thaw();
            assertThatThrownBy(lock::unlock)
                    .isInstanceOf(LockLostException.class)
                    .hasMessageContaining("since this host was suspended");
            assertThat(other.tryAcquire(REQUEST.waitingAtMost(LIMIT))).isPresent();
        }
    }

    @Test
    void renewsLeasePromptlyAfterSystemSleep() throws Exception {
        try (FlomClient client = client(true)) {
            client.acquire(REQUEST);
            place.freeze();
            jumpMillis.set(10_000);
            assertThat(client.leaseLeft()).contains(Duration.ZERO);
            place.thaw();
            await().atMost(LIMIT).until(() -> client.leaseLeft().orElseThrow().toMillis() > 0);
        }
    }

    @Test
    void detectsOnlyForwardClockJumpsAboveTolerance() {
        AtomicLong wall = new AtomicLong();
        SleepDetector sleep = new SleepDetector(() -> System.nanoTime() / 1_000_000 + wall.get());
        long begin = sleep.lastWakeNanos();
        wall.addAndGet(-SleepDetector.TOLERANCE_MILLIS * 10);
        assertThat(sleep.lastWakeNanos()).isEqualTo(begin);
        wall.addAndGet(SleepDetector.TOLERANCE_MILLIS * 2);
        assertThat(sleep.lastWakeNanos()).isGreaterThan(begin);
    }

    @Test
    void addsUpLaterSleepsEvenIfThereAreTooManyToRemember() {
        SleepDetector sleep = new SleepDetector(() -> System.nanoTime() / 1_000_000 + jumpMillis.get());
        long begin = sleep.lastWakeNanos();
        long beforeLast = begin;
        int count = 2 * SleepDetector.MAX_JUMPS;
        for (int i = 0; i < count; i++) {
            beforeLast = sleep.lastWakeNanos();
            jumpMillis.addAndGet(Duration.ofHours(1).plusSeconds(1).toMillis());
        }

        assertThat(sleep.sleptNanosAfter(sleep.lastWakeNanos())).isZero();
        assertThat(Duration.ofNanos(sleep.sleptNanosAfter(beforeLast)).toHours())
                .isEqualTo(1);
        assertThat(Duration.ofNanos(sleep.sleptNanosAfter(begin)).toHours()).isEqualTo(count);
    }
}
