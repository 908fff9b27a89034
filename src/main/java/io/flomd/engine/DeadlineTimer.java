package io.flomd.engine;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls the engine from a dedicated thread when a deadline is reached. The timer reads the engine's clock repeatedly,
 * because that clock may run faster or slower than the JDK's timers. Thread-safe.
 */
public final class DeadlineTimer implements EngineTimer {
    /** Maximum time between two readings of the clock, which may jump. */
    private static final long MAX_PAUSE_MICROS = 1_000_000;
    /** Waits shorter than this are not corrected for the speed of the clock, because the error is negligible. */
    private static final long SHORT_MICROS = 1_000;

    private final ScheduledThreadPoolExecutor executor;
    private final EngineClock clock;
    private Runnable onDue = () -> {};
    private @Nullable ScheduledFuture<?> scheduled;
    private @Nullable Wait currentWait;
    /** Written only while this timer's monitor is held. */
    private volatile long deadlineMicros = Long.MAX_VALUE;

    private final class Wait implements Runnable {
        @Override
        public void run() {
            boolean due;
            try {
                due = wake(this);
            } catch (Throwable failure) {
                // Reading the clock has failed, but call the engine anyway. The engine reads the same clock, so it will
                // get the same failure and report it.
                due = true;
            }
            if (due) {
                onDue.run();
            }
        }
    }

    /** @param clock the clock to which deadlines refer; it must not run faster than a {@link SlewingClock} can */
    public DeadlineTimer(EngineClock clock) {
        this.clock = clock;
        this.executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "flom-deadlines");
            thread.setDaemon(true);
            return thread;
        });
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void start(Runnable callBack) {
        onDue = callBack;
    }

    @Override
    public void set(long nextMicros) {
        // Reschedule only if the new deadline is earlier. Calling the engine too early is harmless, whereas
        // rescheduling for every lock would be slow.
        if (nextMicros < deadlineMicros) {
            reschedule(nextMicros);
        }
    }

    private synchronized void reschedule(long nextMicros) {
        if (nextMicros >= deadlineMicros || executor.isShutdown()) {
            return;
        }
        ScheduledFuture<?> before = scheduled;
        schedule(Math.max(0, nextMicros - clock.nowMicros()));
        deadlineMicros = nextMicros;
        if (before != null) {
            before.cancel(false);
        }
    }

    /**
     * Returns true if the deadline has passed, and otherwise schedules another wait. Returns false if a newer wait has
     * replaced this one.
     */
    private synchronized boolean wake(Wait waking) {
        if (waking != currentWait || executor.isShutdown()) {
            return false;
        }
        long leftMicros = deadlineMicros - clock.nowMicros();
        if (leftMicros <= 0) {
            return true;
        }
        schedule(leftMicros);
        return false;
    }

    private void schedule(long leftMicros) {
        Wait next = new Wait();
        scheduled = executor.schedule(next, waitMicros(leftMicros), TimeUnit.MICROSECONDS);
        currentWait = next;
    }

    /**
     * Returns how long to sleep. This is a little less than the remaining time, because the engine's clock may run
     * fast.
     */
    static long waitMicros(long leftMicros) {
        return leftMicros < SHORT_MICROS
                ? leftMicros
                : Math.min(MAX_PAUSE_MICROS, leftMicros - leftMicros / (SlewingClock.SLEW_PARTS + 1));
    }

    @Override
    public synchronized void fired() {
        scheduled = null;
        currentWait = null;
        deadlineMicros = Long.MAX_VALUE;
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
