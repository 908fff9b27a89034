package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.DistributedLock;

/**
 * Replays bugs that users have reported against other providers for ShedLock and Spring Integration. The numbers are
 * those of the issues in these projects.
 */
@MostlyWaits
class BugsOfOtherProvidersTest {
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final TestServer server = new TestServer(Instance.LEASES);
    private final Instance one = new Instance(server.address().getPort(), LEASE);
    private final Instance other = new Instance(server.address().getPort(), LEASE);
    private final FlomLockRegistry registry = new FlomLockRegistry(one.client, "test");

    @AfterEach
    void stop() {
        one.close();
        other.close();
        server.close();
    }

    /**
     * Spring Integration 2660: after a lock had expired without an unlock, no other thread of the process could acquire
     * it.
     */
    @Test
    void letsAnotherThreadAcquireLockAfterItExpires() throws Exception {
        DistributedLock lock = registry.obtain("user 7");
        lock.lock(SHORT);
        assertThat(one.is(() -> lock.tryLock(60, TimeUnit.SECONDS))).isTrue();
    }

    /** Spring Integration 11049: a lock was not released if its thread was interrupted when it unlocked. */
    @Test
    void releasesLockWhenInterruptedThreadUnlocks() throws Exception {
        DistributedLock lock = registry.obtain("user 7");
        lock.lock();
        Thread.currentThread().interrupt();
        lock.unlock();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(other.is(() -> new FlomLockRegistry(other.client, "test")
                        .obtain("user 7")
                        .tryLock(60, TimeUnit.SECONDS)))
                .isTrue();
    }

    /** Spring Integration 11146: two keys shared a local lock, which deadlocked threads that locked both. */
    @Test
    void differentKeysNeverWaitForEachOther() throws Exception {
        int threads = 8;
        CyclicBarrier allHold = new CyclicBarrier(threads);
        List<CompletableFuture<Void>> holders = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            DistributedLock lock = registry.obtain("key " + i);
            holders.add(CompletableFuture.runAsync(
                    () -> {
                        lock.lock();
                        try {
                            allHold.await(60, TimeUnit.SECONDS);
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        } finally {
                            lock.unlock();
                        }
                    },
                    work -> new Thread(work).start()));
        }
        for (CompletableFuture<Void> holder : holders) {
            holder.get(60, TimeUnit.SECONDS);
        }
    }

    /** ShedLock 2031: two processes ran a very short job in the same second, despite lockAtLeastFor. */
    @Test
    void keepTimePreventsShortJobFromRunningTwice() throws Throwable {
        AtomicInteger runs = new AtomicInteger();
        for (Instance instance : List.of(one, other, one, other)) {
            new DefaultLockingTaskExecutor(new FlomLockProvider(instance.client))
                    .executeWithLock((Runnable) runs::incrementAndGet, job(Duration.ofMinutes(1)));
        }
        assertThat(runs).hasValue(1);
    }

    /** ShedLock 1587: after a process was killed, its job did not run for the twelve hours of lockAtMostFor. */
    @Test
    void releasesLockOfDeadProcessWhenItsLeaseExpires() {
        Instance killed = new Instance(server.address().getPort(), Duration.ofSeconds(1));
        new FlomLockProvider(killed.client)
                .lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(12), Duration.ZERO))
                .orElseThrow();
        killed.client.leave(Duration.ofSeconds(1));
        FlomLockProvider provider = new FlomLockProvider(other.client);
        assertThat(provider.lock(job(Duration.ZERO))).isEmpty();
        await().atMost(Instance.LIMIT)
                .until(() -> provider.lock(job(Duration.ZERO)).isPresent());
        killed.close();
    }

    private static LockConfiguration job(Duration atLeast) {
        return new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), atLeast);
    }
}
