package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.testing.UsedHeap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.support.locks.DistributedLock;

/** Checks that a registry retains nothing for unlocked keys, even after many locks and interrupts. */
@Tag("slow")
class FlomLockRegistryLeakTest {
    private static final int KEYS = Integer.getInteger("keys", 5_000);
    private static final int INTERRUPTS = Integer.getInteger("interrupts", 300);
    private static final int THREADS = 4;
    /** A long key prefix, so that retained keys show up in the heap size. */
    private static final String KEY = "k".repeat(150);
    /**
     * The allowed heap growth in bytes. It is larger than normal fluctuations, but smaller than the memory that all
     * keys would use if they were retained.
     */
    private static final long GROWTH_MAX = 1_500_000;

    private final TestServer server = new TestServer(Instance.LEASES);
    private final Instance instance = new Instance(server.address().getPort(), Duration.ofSeconds(30));
    private final FlomLockRegistry registry = new FlomLockRegistry(instance.client, "test");

    @AfterEach
    void stop() {
        instance.close();
        server.close();
    }

    @Test
    void retainsNoMemoryForUnlockedKeys() {
        lockAll(0, 1_000);
        long before = UsedHeap.bytes();
        lockAll(1_000, KEYS);
        assertThat(UsedHeap.bytes() - before).isLessThan(GROWTH_MAX);
    }

    private void lockAll(int first, int number) {
        for (int i = first; i < first + number; i++) {
            DistributedLock lock = registry.obtain(KEY + i);
            lock.lock();
            lock.unlock();
            if (i % 100 == 0) {
                server.applied.clear();
            }
        }
        await().atMost(Instance.LIMIT).until(() -> server.view().resources().isEmpty());
        server.applied.clear();
    }

    @Test
    void doesNotLeakLocksWhenThreadsAreInterrupted() throws Exception {
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger together = new AtomicInteger();
        AtomicInteger interrupted = new AtomicInteger();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            Random random = new Random(i);
            threads.add(new Thread(() -> {
                while (interrupted.get() < INTERRUPTS) {
                    if (locked(random.nextInt(4), inside, together)) {
                        interrupted.incrementAndGet();
                    }
                }
            }));
        }
        threads.forEach(Thread::start);
        Random random = new Random(THREADS);
        while (interrupted.get() < INTERRUPTS) {
            threads.get(random.nextInt(THREADS)).interrupt();
            for (int spin = random.nextInt(100_000); spin > 0; spin--) {
                Thread.onSpinWait();
            }
        }
        for (Thread thread : threads) {
            thread.join(Instance.LIMIT.toMillis());
            assertThat(thread.isAlive()).isFalse();
        }
        assertThat(together).hasValue(0);
        await().atMost(Instance.LIMIT)
                .until(() -> server.view().resources().stream()
                        .allMatch(resource -> resource.holders().isEmpty()
                                && resource.waiters().isEmpty()));
        assertThat(registry.obtain("key").tryLock()).isTrue();
    }

    /** Locks with one of the four lock methods, and unlocks. Returns whether the thread was interrupted. */
    private boolean locked(int way, AtomicInteger inside, AtomicInteger together) {
        DistributedLock lock = registry.obtain("key");
        try {
            boolean isHeld = switch (way) {
                case 0 -> {
                    lock.lock();
                    yield true;
                }
                case 1 -> {
                    lock.lockInterruptibly();
                    yield true;
                }
                case 2 -> lock.tryLock();
                default -> lock.tryLock(5, TimeUnit.MILLISECONDS);
            };
            if (isHeld) {
                if (inside.incrementAndGet() > 1) {
                    together.incrementAndGet();
                }
                inside.decrementAndGet();
                lock.unlock();
            }
            return Thread.interrupted();
        } catch (InterruptedException e) {
            return true;
        }
    }
}
