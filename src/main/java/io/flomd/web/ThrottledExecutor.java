package io.flomd.web;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;

/**
 * Single thread that reads locks for HTTP clients. After each task it pauses for longer than the task took, to leave
 * the processor to lock clients.
 */
public final class ThrottledExecutor extends ScheduledThreadPoolExecutor {
    /** Duration of a pause, as a multiple of the task before it. */
    private static final int PAUSE_FACTOR = 4;
    /** Maximum pause, too short to be noticed. */
    private static final long MAX_PAUSE_NANOS = 10_000_000;

    private long begunNanos;

    public ThrottledExecutor(String name) {
        super(1, work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
        setRemoveOnCancelPolicy(true);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable work) {
        begunNanos = System.nanoTime();
    }

    @Override
    protected void afterExecute(Runnable work, Throwable failure) {
        if (!isShutdown()) {
            LockSupport.parkNanos(pauseNanos(System.nanoTime() - begunNanos));
        }
    }

    static long pauseNanos(long workedNanos) {
        return Math.min(PAUSE_FACTOR * workedNanos, MAX_PAUSE_NANOS);
    }
}
