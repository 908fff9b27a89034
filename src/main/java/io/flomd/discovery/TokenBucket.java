package io.flomd.discovery;

/**
 * Token bucket: allows {@code burst} events at once, and then {@code perSecond} evenly spaced events per second.
 *
 * <p>Times are monotonic nanoseconds, such as {@link System#nanoTime}, and may overflow. Not thread-safe.
 */
final class TokenBucket {
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final long eventNanos;
    private final int burst;
    private long fullAtNanos;

    TokenBucket(int perSecond, int burst, long nowNanos) {
        this.eventNanos = SECOND_NANOS / perSecond;
        this.burst = burst;
        this.fullAtNanos = nowNanos;
    }

    boolean allows(long nowNanos) {
        return nanosUntil(1, nowNanos) == 0;
    }

    /** Returns how long it will take until the bucket allows this many events at once, or 0 if it already does. */
    long nanosUntil(int events, long nowNanos) {
        return Math.max(0, fullAtNanos - nowNanos - (burst - events) * eventNanos);
    }

    /** Takes a token for one event, even if the bucket is empty. */
    void spend(long nowNanos) {
        fullAtNanos = (isFull(nowNanos) ? nowNanos : fullAtNanos) + eventNanos;
    }

    /** Whether the bucket has refilled completely, and therefore behaves like a new one. */
    boolean isFull(long nowNanos) {
        return fullAtNanos - nowNanos <= 0;
    }
}
