package io.flomd.client;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for time limits and for the completion of futures, which end when they are idle. Thread-safe.
 *
 * <p>The common pool and the timer of {@link java.util.concurrent.CompletableFuture} would not do, because callbacks of
 * the application can block them.
 */
final class AsyncThreads {
    private static final long IDLE_MILLIS = 500;

    private static final ThreadPoolExecutor WORKERS = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_MILLIS,
            TimeUnit.MILLISECONDS,
            new SynchronousQueue<>(),
            work -> DaemonThread.create("flom-async", work));

    private static final ScheduledThreadPoolExecutor TIMER =
            new ScheduledThreadPoolExecutor(1, work -> DaemonThread.create("flom-timer", work));

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        TIMER.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private AsyncThreads() {}

    /** Runs work that may block, without waiting for other work. */
    static void run(Runnable work) {
        try {
            WORKERS.execute(work);
        } catch (OutOfMemoryError noThread) {
            // A late result is better than none.
            ForkJoinPool.commonPool().execute(work);
        }
    }

    /** Runs work that may block after this time, unless the result is cancelled before. */
    static Future<?> runAfter(long nanos, Runnable work) {
        return TIMER.schedule(() -> run(work), nanos, TimeUnit.NANOSECONDS);
    }
}
