package io.flomd.client.lease;

import io.flomd.client.Internals;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import java.time.Duration;

/**
 * The time for which the server keeps a lock after the end of its hold time, so that its holder can stop. It is a fifth
 * of the hold time or of the lease, whichever is shorter.
 */
record HoldMargin(long millis) {
    static final HoldMargin NONE = new HoldMargin(0);

    private static final int SHARE = 5;

    /** The default of {@code flom.lease.max-hold}, beyond which the margin comes out of the hold time. */
    private static final long MAX_HOLD_MILLIS = 7 * 24 * 3_600_000L;

    static HoldMargin of(LockRequest request, Duration ttl) {
        return request.holdMillis() == 0 || Internals.isHoldExact(request)
                ? NONE
                : new HoldMargin(Math.min(request.holdMillis(), Times.millis(ttl)) / SHARE);
    }

    /** Returns the hold time for the server. Zero, which states none, stays zero. */
    long addTo(long holdMillis) {
        return holdMillis == 0 || holdMillis >= MAX_HOLD_MILLIS
                ? holdMillis
                : Math.min(holdMillis + millis, MAX_HOLD_MILLIS);
    }

    long nanos() {
        return Times.nanosOfMillis(millis);
    }
}
