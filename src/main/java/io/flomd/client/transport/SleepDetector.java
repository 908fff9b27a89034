package io.flomd.client.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects that this host has slept or that its virtual machine was paused. During such a pause
 * {@link System#nanoTime()} stands still while the wall clock advances.
 *
 * <p>Setting the wall clock forward has the same effect, so a jump alone never means that a lock is lost. It only makes
 * the client confirm its locks with the server. A server that has stopped with a promise cannot be asked, so the jump
 * then counts as time that has passed of the promise. Thread-safe.
 */
public final class SleepDetector {
    /** Jumps of the wall clock below this size are ignored, because they are too short to matter for a lease. */
    public static final long TOLERANCE_MILLIS = 100;

    /** The number of jumps that are remembered. An older one is added to the next, so it counts for longer. */
    public static final int MAX_JUMPS = 16;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final LongSupplier wallMillis;
    private final long startNanos = System.nanoTime();
    private volatile long differenceMillis;

    private volatile long lastWakeNanos = startNanos;

    @GuardedBy("this")
    private final Deque<Jump> jumps = new ArrayDeque<>();

    private record Jump(long detectedNanos, long millis) {}

    public SleepDetector(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
        this.differenceMillis = wallMillis.getAsLong();
    }

    /**
     * Returns when the last wake-up was detected, in {@link System#nanoTime()}. Only answers to requests that were sent
     * after this time prove that a lock is still held.
     */
    public long lastWakeNanos() {
        long now;
        long wall;
        do {
            now = System.nanoTime();
            wall = wallMillis.getAsLong();
            // Read again if this thread was descheduled between reading the two clocks.
        } while (System.nanoTime() - now > NANOS_PER_MILLI);
        long difference = wall - (now - startNanos) / NANOS_PER_MILLI;
        if (Math.abs(difference - differenceMillis) > TOLERANCE_MILLIS) {
            onJump(difference);
        }
        return lastWakeNanos;
    }

    private synchronized void onJump(long difference) {
        long millis = difference - differenceMillis;
        if (millis > TOLERANCE_MILLIS) {
            if (jumps.size() == MAX_JUMPS) {
                Jump oldest = jumps.remove();
                Jump next = jumps.remove();
                jumps.addFirst(new Jump(next.detectedNanos, oldest.millis + next.millis));
            }
            // Write lastWakeNanos before the clock difference, so that a thread that sees the new clock difference also
            // sees the wake-up time.
            lastWakeNanos = System.nanoTime();
            jumps.add(new Jump(lastWakeNanos, millis));
        }
        differenceMillis = difference;
    }

    /** Returns the total length of the sleeps that {@link #lastWakeNanos} has detected after this moment. */
    public synchronized long sleptNanosAfter(long momentNanos) {
        long millis = 0;
        for (Jump jump : jumps) {
            millis += jump.detectedNanos - momentNanos > 0 ? jump.millis : 0;
        }
        return Math.min(TimeUnit.MILLISECONDS.toNanos(millis), Times.MAX_NANOS);
    }
}
