package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * A workload of many threads, each with its own client, for tests that kill and freeze nodes. Most threads contend for
 * shared locks, and some hold one lock until it is lost. Unexpected outcomes are collected in {@link #failures}.
 */
final class LockWorkload {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int SHARED_NAMES = 32;
    /** One in this many users holds its lock until it is lost. */
    private static final int KEEPERS = 8;

    private static final int MAX_HOLD_MILLIS = 1000;
    private static final int MAX_WAIT_MILLIS = 10_000;
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The clients' threads inherit this thread group, so any thread that remains in the group at the end has leaked.
     */
    private final ThreadGroup group = new ThreadGroup("restless");

    private final List<Thread> threads = new ArrayList<>();
    private final List<HeldLock> kept = new CopyOnWriteArrayList<>();
    private final AtomicInteger granted = new AtomicInteger();
    private final AtomicInteger late = new AtomicInteger();
    private final AtomicInteger lost = new AtomicInteger();
    private final AtomicLong longestOverrunMillis = new AtomicLong();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isOver;

    /**
     * Starts the users.
     *
     * @param nodes returns the server address for the user with a given number
     */
    LockWorkload(IntFunction<ServerAddress> nodes, int count, long seed) {
        for (int i = 0; i < count; i++) {
            int number = i;
            ServerAddress address = nodes.apply(i);
            Thread thread = new Thread(group, () -> use(address, number, new Random(seed + number)), "user-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    /** Returns a description of each unexpected outcome. */
    List<String> failures() {
        return failures;
    }

    int granted() {
        return granted.get();
    }

    /** Returns the locks that users keep until they are lost. */
    List<HeldLock> kept() {
        return kept.stream().filter(HeldLock::isHeld).toList();
    }

    private void use(ServerAddress nodes, int number, Random random) {
        // Use long timeouts. If a node grants a lock and is killed before it answers, the lock stays held until the
        // grace period for the lost node is over.
        FlomClient client = new FlomClient(ClientSettings.builder(nodes)
                .answerTimeout(LIMIT)
                .tryTimeout(LIMIT)
                .build());
        try (client) {
            for (int i = 0; !isOver; i++) {
                if (number % KEEPERS == 0) {
                    keep(client, LockRequest.of("kept" + number));
                } else {
                    lockOnce(client, random, "own" + number + "x" + i);
                }
            }
        } catch (Throwable e) {
            failures.add(Thread.currentThread().getName() + ": " + e);
        }
        if (client.retainedCount() != 0) {
            failures.add("a closed client has " + client.retainedCount() + " locks, requests or connections");
        }
    }

    private void keep(FlomClient client, LockRequest request) throws InterruptedException {
        HeldLock lock = client.acquire(request);
        kept.add(lock);
        hold(lock, Times.MAX_NANOS);
        kept.remove(lock);
    }

    /**
     * Acquires and releases one lock, in a random way.
     *
     * @param fresh a name that was never requested before
     */
    private void lockOnce(FlomClient client, Random random, String fresh) throws InterruptedException {
        LockRequest shared = LockRequest.of("shared" + random.nextInt(SHARED_NAMES));
        long holdNanos = TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_HOLD_MILLIS));
        HeldLock lock;
        switch (random.nextInt(3)) {
            case 0 -> lock = client.acquire(LockRequest.of(fresh).notWaiting());
            case 1 -> lock = client.acquire(shared);
            default -> lock = acquireInTime(client, shared, 1 + random.nextInt(MAX_WAIT_MILLIS));
        }
        if (lock != null) {
            hold(lock, holdNanos);
        }
    }

    /** Acquires the lock with a timeout. Returns null if the request times out. */
    private HeldLock acquireInTime(FlomClient client, LockRequest request, int limitMillis)
            throws InterruptedException {
        long begun = System.nanoTime();
        try {
            return client.acquire(request.waitingAtMost(Duration.ofMillis(limitMillis)));
        } catch (LockNotAcquiredException e) {
            long overrun = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun) - limitMillis;
            if (e.reason() != Reason.TIMEOUT || overrun < 0) {
                throw e;
            }
            longestOverrunMillis.accumulateAndGet(overrun, Math::max);
            late.incrementAndGet();
            return null;
        } catch (FlomException e) {
            throw new AssertionError("a request with a timeout of " + limitMillis + " ms failed: " + e, e);
        }
    }

    /** Holds a lock for this long, or until it is lost or the workload stops, and then releases it. */
    private void hold(HeldLock lock, long nanos) throws InterruptedException {
        granted.incrementAndGet();
        CountDownLatch told = new CountDownLatch(1);
        lock.onLost(loss -> told.countDown());
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0 && !isOver; left = end - System.nanoTime()) {
            if (told.await(Math.min(left, POLL_NANOS), TimeUnit.NANOSECONDS)) {
                break;
            }
        }
        try {
            lock.release();
        } catch (FlomException e) {
            // The node has stopped meanwhile. The client must notice that the lock is lost.
            await().atMost(LIMIT).until(() -> !lock.isHeld());
            lost.incrementAndGet();
        }
    }

    /** Stops all users, and checks that none has failed and that their clients have left no threads behind. */
    void end() {
        isOver = true;
        await().atMost(LIMIT).until(() -> threads.stream().noneMatch(Thread::isAlive));
        await().atMost(LIMIT).until(() -> group.activeCount() == 0);
        assertThat(failures).isEmpty();
    }

    @Override
    public String toString() {
        return "%d users: %d locks, of which %d were lost; %d requests ended at their limit, at most %d ms late"
                .formatted(threads.size(), granted.get(), lost.get(), late.get(), longestOverrunMillis.get());
    }
}
