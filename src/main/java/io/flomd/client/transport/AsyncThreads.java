package io.flomd.client.transport;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Shared daemon threads that run timeouts and complete futures. Idle threads exit. Thread-safe.
 *
 * <p>The common pool and the timer of {@link java.util.concurrent.CompletableFuture} are not used, because application
 * callbacks can block them.
 */
public final class AsyncThreads {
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

    /** Runs a task that may block. The pool is unbounded, so the task never waits for another one. */
    public static void run(Runnable work) {
        try {
            WORKERS.execute(work);
        } catch (OutOfMemoryError noThread) {
            // No thread can be created. Running the task late in the common pool is better than dropping it.
            ForkJoinPool.commonPool().execute(work);
        }
    }

    /** Schedules a task that may block. Cancelling the returned future before the delay expires cancels the task. */
    public static Future<?> runAfter(long nanos, Runnable work) {
        return TIMER.schedule(() -> run(work), nanos, TimeUnit.NANOSECONDS);
    }
}
