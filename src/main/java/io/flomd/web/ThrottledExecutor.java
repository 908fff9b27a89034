package io.flomd.web;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Single thread that reads locks for HTTP clients. After each task it pauses for longer than the task took, to leave
 * the processor to lock clients.
 */
public final class ThrottledExecutor extends ScheduledThreadPoolExecutor {
    /** Duration of a pause, as a multiple of the task before it. */
    private static final int PAUSE_FACTOR = 4;
    /** Maximum pause, too short to be noticed. */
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
