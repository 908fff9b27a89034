package io.flomd.web;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * A single-threaded executor for HTTP requests that read the lock table. After each task, it pauses for four times the
 * task's duration, but for at most 10 ms, to leave CPU time for lock clients.
 */
public final class ThrottledExecutor extends ScheduledThreadPoolExecutor {
    /** The pause after a task lasts this many times as long as the task did. */
    private static final int PAUSE_FACTOR = 4;
    /** Maximum pause, which is short enough that users do not notice it. */
    private static final long MAX_PAUSE_NANOS = 10_000_000;

    private final LongSupplier nanoTime;
    private final LongConsumer sleepNanos;
    private long begunNanos;

    public ThrottledExecutor(String name) {
        this(name, System::nanoTime, LockSupport::parkNanos);
    }

    ThrottledExecutor(String name, LongSupplier nanoTime, LongConsumer sleepNanos) {
        super(1, work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
        this.nanoTime = nanoTime;
        this.sleepNanos = sleepNanos;
        setRemoveOnCancelPolicy(true);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable work) {
        begunNanos = nanoTime.getAsLong();
    }

    @Override
    protected void afterExecute(Runnable work, Throwable failure) {
        if (!isShutdown()) {
            sleepNanos.accept(pauseNanos(nanoTime.getAsLong() - begunNanos));
        }
    }

    private static long pauseNanos(long workedNanos) {
        return Math.min(PAUSE_FACTOR * workedNanos, MAX_PAUSE_NANOS);
    }
}
