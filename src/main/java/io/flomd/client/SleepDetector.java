package io.flomd.client;

import java.util.function.LongSupplier;

/**
 * Detects that this host has slept or that its virtual machine was paused. During such a pause
 * {@link System#nanoTime()} stands still while the wall clock advances.
 *
 * <p>Setting the wall clock forward has the same effect, so a jump never means that a lock is lost. It only makes the
 * client confirm its locks with the server. Thread-safe.
 */
final class SleepDetector {
    /** Jumps of the wall clock below this size are ignored, because they are too short to matter for a lease. */
    static final long TOLERANCE_MILLIS = 100;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier wallMillis;
    private final long startNanos = System.nanoTime();
    private volatile long differenceMillis;

    private volatile long lastWakeNanos = startNanos;

    SleepDetector(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.differenceMillis = wallMillis.getAsLong();
    }

    /**
     * Returns when the last wake-up was detected, in {@link System#nanoTime()}. Only answers to requests that were sent
     * after this time prove that a lock is still held.
     */
    long lastWakeNanos() {
        long now;
        long wall;
        do {
            now = System.nanoTime();
            wall = wallMillis.getAsLong();
            // Read again if this thread was descheduled between reading the two clocks.
        } while (System.nanoTime() - now > NANOS_PER_MILLI);
        long difference = wall - (now - startNanos) / NANOS_PER_MILLI;
        long jump = difference - differenceMillis;
        if (jump > TOLERANCE_MILLIS) {
            // Write lastWakeNanos before the clock difference, so that a thread that sees the new clock difference also
            // sees the wake-up time.
            lastWakeNanos = now;
        }
        if (Math.abs(jump) > TOLERANCE_MILLIS) {
            differenceMillis = difference;
        }
        return lastWakeNanos;
    }
}
