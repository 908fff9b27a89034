package io.flomd.client.transport;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Converts durations to numbers without overflow. Durations are capped at 146 years. */
public final class Times {
    /**
     * The longest supported duration. Differences of {@link System#nanoTime()} values do not overflow up to this size.
     */
    public static final long MAX_NANOS = Long.MAX_VALUE / 2;

    /** A moment that never comes. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final Duration ONE_MILLI = Duration.ofMillis(1);

    private Times() {}

    public static long nanos(Duration time) {
        return Math.min(MAX_NANOS, Math.max(0, TimeUnit.NANOSECONDS.convert(time)));
    }

    /** Converts to milliseconds, rounding up so that a short duration does not become 0. */
    public static long millis(Duration time) {
        return (nanos(time) + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }

    /**
     * Converts to milliseconds.
     *
     * @throws IllegalArgumentException if the duration is less than one millisecond
     */
    public static long atLeastOneMilli(String what, Duration time) {
        if (time.compareTo(ONE_MILLI) < 0) {
            throw new IllegalArgumentException(what + " " + time + " is less than a millisecond");
        }
        return millis(time);
    }

    /** Converts to a socket timeout. The result is at least 1, because sockets treat 0 as no timeout. */
    public static int socketMillis(Duration time) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, millis(time)));
    }

    public static long nanosOfMillis(long millis) {
        return nanos(Duration.ofMillis(millis));
    }

    /** Returns the earlier of two moments, each of which may be {@link #NEVER}. */
    public static long earlier(long one, long other) {
        return other == NEVER || hasPassed(one, other) ? one : other;
    }

    public static boolean hasPassed(long momentNanos, long nowNanos) {
        return momentNanos != NEVER && nowNanos - momentNanos >= 0;
    }
}
