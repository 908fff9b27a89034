package io.flomd.engine;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * A clock that never goes back. It starts at the wall-clock time, advances with the monotonic clock, and slews towards
 * the wall clock by at most one part in {@link #SLEW_PARTS}. Timeouts therefore keep approximately their length when
 * the wall clock is set.
 *
 * <p>It jumps only if the wall clock is ahead by more than {@link #STEP} for {@link #CONFIRM_TIME}. That happens if the
 * host was suspended or started with a wrong time, and slewing would then take days. In a cluster the other members
 * must also confirm the new time, because a jump cannot be undone. Thread-safe.
 */
public class SlewingClock implements EngineClock {
    /** The speed of this clock differs from that of the monotonic clock by at most {@code 1 / SLEW_PARTS}. */
    public static final int SLEW_PARTS = 10;
    /** If the wall clock is ahead by more than this, the clock jumps instead of slewing. */
    public static final Duration STEP = Duration.ofHours(1);
    /** Time for which the wall clock must be ahead by more than {@link #STEP} before this clock jumps. */
    public static final Duration CONFIRM_TIME = Duration.ofMinutes(1);

    private static final long STEP_MICROS = STEP.toMillis() * 1_000;
    /**
     * Maximum difference between the wall clock and a time that the cluster has confirmed. The tolerance covers the
     * network round trip of the confirmation.
     */
    private static final long CONFIRMATION_MICROS = 5_000_000;

    private static final long MICRO_NANOS = 1_000;
    /**
     * Minimum time between two readings of the wall clock. Reading the wall clock on every call would double the cost
     * of this clock.
     */
    private static final long READ_INTERVAL_NANOS = 1_000_000;

    private final EngineClock wall;
    private final LongSupplier monotonic;
    private final long startNanos;
    private long micros;
    /** The fraction of a microsecond that {@link #micros} omits, in nanoseconds (0 to 999). */
    private long fractionNanos;

    private long seenNanos;
    private long lastReadNanos;
    /**
     * How far this clock still lags behind the wall clock: the difference at the last reading, minus the correction
     * applied since then.
     */
    private long behindNanos;

    private boolean farAhead;
    private long farAheadSinceNanos;
    private boolean needsConfirmation;

    /** @param monotonic source of monotonic time in nanoseconds, such as {@link System#nanoTime()} */
    public SlewingClock(EngineClock wall, LongSupplier monotonic) {
        this.wall = wall;
        this.monotonic = monotonic;
        this.micros = wall.nowMicros();
        this.startNanos = monotonic.getAsLong();
        this.seenNanos = startNanos;
        this.lastReadNanos = seenNanos;
    }

    @Override
    public synchronized long nowMicros() {
        long nowNanos = monotonic.getAsLong();
        long elapsedNanos = Math.max(0, nowNanos - seenNanos);
        seenNanos += elapsedNanos;
        advance(elapsedNanos);
        if (seenNanos - lastReadNanos >= READ_INTERVAL_NANOS) {
            lastReadNanos = seenNanos;
            readWallClock();
        }
        long maxSlewNanos = elapsedNanos / SLEW_PARTS;
        long slewNanos = Math.max(-maxSlewNanos, Math.min(maxSlewNanos, behindNanos));
        behindNanos -= slewNanos;
        advance(slewNanos);
        return micros;
    }

    @Override
    public long wallMillis() {
        return wall.wallMillis();
    }

    @Override
    public long monotonicMicros() {
        return (monotonic.getAsLong() - startNanos) / 1_000;
    }

    /**
     * Returns how far the wall clock is ahead of the monotonic time, in microseconds. This changes when the wall clock
     * is set, and while the host sleeps.
     */
    public long wallOffsetMicros() {
        return wall.nowMicros() - monotonicMicros();
    }

    private void readWallClock() {
        long behindMicros = wall.nowMicros() - micros;
        boolean isFarAhead = behindMicros > STEP_MICROS;
        if (isFarAhead && !farAhead) {
            farAheadSinceNanos = seenNanos;
        }
        farAhead = isFarAhead;
        if (isFarAhead && needsConfirmation) {
            // Neither jump nor slew towards the wall clock, because the cluster has not confirmed its time yet.
            behindMicros = 0;
        } else if (isJumpDue()) {
            micros += behindMicros;
            behindMicros = 0;
        }
        behindNanos = behindMicros * MICRO_NANOS;
    }

    private boolean isJumpDue() {
        return farAhead && seenNanos - farAheadSinceNanos >= CONFIRM_TIME.toNanos();
    }

    /** Makes this clock wait for {@link #confirm} before each jump. */
    public synchronized void jumpOnlyWhenConfirmed() {
        needsConfirmation = true;
    }

    /** Returns the time to which this clock is about to jump, or else its current time. */
    public synchronized long afterJumpMicros() {
        long now = nowMicros();
        return farAhead ? Math.max(now, wall.nowMicros()) : now;
    }

    /**
     * Performs a pending jump, provided that the wall clock still agrees with the time that the cluster has confirmed.
     */
    public synchronized void confirm(long confirmedMicros) {
        long wallMicros = afterJumpMicros();
        if (isJumpDue() && Math.abs(wallMicros - confirmedMicros) <= CONFIRMATION_MICROS) {
            micros = wallMicros;
        }
    }

    /**
     * Advances the clock to the given time, unless it is already later. This keeps the clock from reporting a time
     * earlier than one that clients have already seen.
     */
    public synchronized void advanceTo(long laterMicros) {
        micros = Math.max(nowMicros(), laterMicros);
    }

    /** Returns how far the wall clock is ahead, in microseconds. */
    public synchronized long differenceMicros() {
        long now = nowMicros();
        return wall.nowMicros() - now;
    }

    private void advance(long nanos) {
        long all = fractionNanos + nanos;
        micros += Math.floorDiv(all, MICRO_NANOS);
        fractionNanos = Math.floorMod(all, MICRO_NANOS);
    }
}
