package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockExtender;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.util.TrackingLockProviderWrapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks {@link FlomLockProvider} against the behaviour that ShedLock requires of its own providers. */
@MostlyWaits
class FlomLockProviderTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofSeconds(1);
    private static final String JOB = "nightly report";
    private static final int THREADS = 8;
    private static final int ROUNDS = 50;

    private final TestServer server = new TestServer(Instance.LEASES);
    private final ServerPlace place = new ServerPlace(server.address().getPort());
    private final Instance one = new Instance(place.port(), LEASE);
    private final Instance other = new Instance(place.port(), LEASE);
    private final FlomLockProvider provider = new FlomLockProvider(one.client);
    private final FlomLockProvider otherProvider = new FlomLockProvider(other.client);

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

    private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, atMost, atLeast);
    }

    private static LockConfiguration job(Duration atMost) {
        return job(JOB, atMost, Duration.ZERO);
    }

    private SimpleLock lock(Duration atMost, Duration atLeast) {
        return provider.lock(job(JOB, atMost, atLeast)).orElseThrow();
    }

    private SimpleLock lock(Duration atMost) {
        return lock(atMost, Duration.ZERO);
    }

    private boolean isFree() {
        Optional<SimpleLock> lock = otherProvider.lock(job(LONG));
        lock.ifPresent(SimpleLock::unlock);
        return lock.isPresent();
    }

    private void awaitFree() {
        await().atMost(Instance.LIMIT).until(this::isFree);
    }

    @Test
    void excludesOtherProcessesWhileLockIsHeld() {
        SimpleLock lock = lock(LONG);
        assertThat(isFree()).isFalse();
        lock.unlock();
        awaitFree();
    }

    @Test
    void lockIsNotReentrantWithinProcess() {
        SimpleLock lock = lock(LONG);
        assertThat(provider.lock(job(LONG))).isEmpty();
        lock.unlock();
    }

    @Test
    void treatsDifferentlyNamedLocksAsIndependent() {
        SimpleLock lock = lock(LONG);
        SimpleLock second =
                provider.lock(job("nightly report/2", LONG, Duration.ZERO)).orElseThrow();
        second.unlock();
        assertThat(isFree()).isFalse();
        lock.unlock();
    }

    @Test
    void reacquiresLockImmediatelyAfterUnlock() {
        for (int i = 0; i < 100; i++) {
            lock(LONG).unlock();
        }
    }

    @Test
    void lockExpiresAfterMaximumHoldTime() {
        SimpleLock lock = lock(SHORT);
        assertThat(isFree()).isFalse();
        awaitFree();
        lock.unlock();
    }

    @Test
    void acceptsZeroAsMaximumHoldTime() {
        lock(Duration.ZERO).unlock();
        awaitFree();
    }

    @Test
    void keepsLockForKeepTime() {
        long before = System.nanoTime();
        lock(LONG, Duration.ofSeconds(1)).unlock();
        assertThat(isFree()).isFalse();
        awaitFree();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void releasesLockOnceKeepTimeHasPassed() {
        SimpleLock lock = lock(LONG, SHORT);
        await().pollDelay(SHORT.multipliedBy(2)).atMost(Instance.LIMIT).until(() -> !isFree());
        lock.unlock();
        awaitFree();
    }

    @Test
    void throwsWhenLockIsUsedAfterRelease() {
        SimpleLock lock = lock(LONG);
        lock.unlock();
        assertThatIllegalStateException().isThrownBy(lock::unlock);
        assertThatIllegalStateException().isThrownBy(() -> lock.extend(LONG, Duration.ZERO));
    }

    @Test
    void replacesOldLockHandleWithNewOneWhenLockIsExtended() {
        SimpleLock lock = lock(Duration.ofSeconds(2));
        SimpleLock extended = lock.extend(LONG, Duration.ZERO).orElseThrow();
        assertThatIllegalStateException().isThrownBy(lock::unlock);
        await().pollDelay(Duration.ofMillis(2500)).atMost(Instance.LIMIT).until(() -> !isFree());
        extended.unlock();
        awaitFree();
    }

    @Test
    void extendedLockCanBeExtendedAgain() {
        SimpleLock lock = lock(LONG);
        for (int i = 0; i < 3; i++) {
            lock = lock.extend(LONG, Duration.ZERO).orElseThrow();
        }
        lock.unlock();
        awaitFree();
    }

    @Test
    void updatesKeepTimeWhenLockIsExtended() {
        long before = System.nanoTime();
        lock(LONG).extend(LONG, Duration.ofSeconds(1)).orElseThrow().unlock();
        assertThat(isFree()).isFalse();
        awaitFree();
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void doesNotExtendExpiredLock() {
        SimpleLock lock = lock(SHORT);
        awaitFree();
        assertThat(lock.extend(LONG, Duration.ZERO)).isEmpty();
        assertThat(isFree()).isTrue();
    }

    @Test
    void providesMutualExclusionForManyThreads() throws Exception {
        int[] count = {0};
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            FlomLockProvider used = i % 2 == 0 ? provider : otherProvider;
            threads.add(CompletableFuture.runAsync(
                    () -> {
                        for (int round = 0; round < ROUNDS; ) {
                            Optional<SimpleLock> lock = used.lock(job(LONG));
                            if (lock.isPresent()) {
                                count[0]++;
                                round++;
                                lock.get().unlock();
                            }
                        }
                    },
                    work -> new Thread(work).start()));
        }
        for (CompletableFuture<Void> thread : threads) {
            thread.get(Instance.LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(count[0]).isEqualTo(THREADS * ROUNDS);
    }

    @Test
    void throwsDuringOutageInsteadOfReportingBusyLock() {
        lock(LONG).unlock();
        place.end();
        assertThatExceptionOfType(FlomException.class).isThrownBy(() -> provider.lock(job(LONG)));
    }

    @Test
    void preservesInterruptStatusWhenLocking() {
        Thread.currentThread().interrupt();
        SimpleLock lock = lock(LONG);
        assertThat(Thread.interrupted()).isTrue();
        lock.unlock();
    }

    @Test
    void ignoresMaximumHoldTimeWhenConfiguredToHoldLockUntilJobEnds() {
        SimpleLock lock =
                new FlomLockProvider(one.client, JobEnd.LEASE).lock(job(SHORT)).orElseThrow();
        await().pollDelay(SHORT.multipliedBy(2)).atMost(Instance.LIMIT).until(() -> !isFree());
        lock.extend(SHORT, Duration.ZERO).orElseThrow().unlock();
        awaitFree();
    }

    @Test
    void supportsShedLockUtilitiesThatExtendALock() throws Throwable {
        DefaultLockingTaskExecutor jobs = new DefaultLockingTaskExecutor(provider);
        jobs.executeWithLock(
                (Runnable) () -> {
                    LockExtender.extendActiveLock(LONG, Duration.ZERO);
                    assertThat(isFree()).isFalse();
                },
                job(SHORT));
        awaitFree();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            KeepAliveLockProvider keeping = new KeepAliveLockProvider(provider, timer);
            // Retry, because the server may not have processed the other client's release yet.
            SimpleLock lock = await().atMost(Instance.LIMIT)
                    .until(() -> keeping.lock(job(LONG)), Optional::isPresent)
                    .orElseThrow();
            assertThat(isFree()).isFalse();
            lock.unlock();
        } finally {
            timer.shutdownNow();
        }
        awaitFree();
    }

    @Test
    void interruptsJobThatLosesItsLockEarly() {
        LockingTaskExecutor.Task task = () -> {
            Instance.revokeAll(server);
            new CountDownLatch(1).await();
        };
        assertThatExceptionOfType(InterruptedException.class)
                .isThrownBy(() -> new DefaultLockingTaskExecutor(new TrackingLockProviderWrapper(provider))
                        .executeWithLock(task, job(LONG)));
    }

    @Test
    void doesNotInterruptLaterTaskOfAThreadThatCalledTheProvider() {
        lock(LONG);
        Runnable lockInsideJob =
                () -> provider.lock(job("inner", LONG, Duration.ZERO)).orElseThrow();
        new DefaultLockingTaskExecutor(provider).executeWithLock(lockInsideJob, job("outer", LONG, Duration.ZERO));
        // Closing the client runs the loss listeners on this thread.
        one.client.close();
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void extensionFailsWithoutServerAndLeavesLockUnlockable() {
        SimpleLock lock = lock(LONG, Duration.ZERO);
        place.freeze();
        assertThatExceptionOfType(FlomException.class)
                .isThrownBy(() -> lock.extend(LONG.multipliedBy(2), Duration.ZERO))
                .withMessageContaining("no server confirmed");
        place.thaw();
        lock.unlock();
        await().atMost(Instance.LIMIT)
                .until(() -> other.client.holder(LockRequest.of("/shedlock")).isEmpty());
    }
}
