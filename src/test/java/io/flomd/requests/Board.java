package io.flomd.requests;

import io.flomd.client.HeldLock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the results that the clients of one script report, by request id. Thread-safe. */
final class Board {
    /** Threads for calls that block. */
    static final ExecutorService THREADS = Executors.newCachedThreadPool(Board::daemon);

    /** Polling interval for conditions that can change without a notification. */
    private static final long CHECK_MILLIS = 100;

    final Map<Integer, Result> results = new ConcurrentHashMap<>();
    final Map<Integer, String> keys = new ConcurrentHashMap<>();
    final Map<Integer, HeldLock> heldLocks = new ConcurrentHashMap<>();
    private final Semaphore signals = new Semaphore(0);
    private final Duration timeout;

    Board(Duration timeout) {
        this.timeout = timeout;
    }

    static Thread daemon(Runnable work) {
        Thread thread = new Thread(work, "script");
        thread.setDaemon(true);
        return thread;
    }

    void report(int request, Result result) {
        results.put(request, result);
        signal();
    }

    void signal() {
        signals.release();
    }

    /**
     * Waits until {@code problems} returns null, which means that no problem remains. Only one thread may call this
     * method.
     *
     * @throws AssertionError if a problem is still reported after the timeout
     */
    void await(Supplier<@Nullable String> problems) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            boolean isLast = System.nanoTime() - deadlineNanos > 0;
            signals.drainPermits();
            String problem = problems.get();
            if (problem == null) {
                return;
            } else if (isLast) {
                throw new AssertionError(problem);
            }
            awaitSignal();
        }
    }

    private boolean awaitSignal() {
        try {
            return signals.tryAcquire(CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
