package io.flomd.table.model;

/**
 * Timeouts of a lease request, in microseconds of monotonic time; 0 disables a timeout.
 *
 * @param waitMicros maximum wait time
 * @param holdMicros maximum hold time, after which the lock ends
 * @param keepMicros keep time, during which no other client gets the lock, even if it is released or its lease ends
 * @param delivery decides whether the keep time applies; always {@link Delivery#RECEIVED} below table level 6
 */
public record LockTimes(long waitMicros, long holdMicros, long keepMicros, Delivery delivery) {
    public static final LockTimes NONE = new LockTimes(0, 0, 0);

    /** @throws IllegalArgumentException if a time is negative, or the keep time exceeds the maximum */
    public LockTimes {
        if (waitMicros < 0 || holdMicros < 0 || keepMicros < 0 || (holdMicros > 0 && keepMicros > holdMicros)) {
            throw new IllegalArgumentException("a lock cannot be waited for " + waitMicros + " microseconds, held for "
                    + holdMicros + " and kept for " + keepMicros);
        }
    }

    /** Creates times whose keep time applies to any grant. */
    public LockTimes(long waitMicros, long holdMicros, long keepMicros) {
        this(waitMicros, holdMicros, keepMicros, Delivery.RECEIVED);
    }

    public LockTimes with(Delivery other) {
        return new LockTimes(waitMicros, holdMicros, keepMicros, other);
    }

    /**
     * Returns a copy that has the longer keep time and the longer maximum hold time of this object and {@code others}.
     * An unlimited hold time stays unlimited, and the wait time does not change. The first keep time sets the delivery.
     */
    public LockTimes orLonger(LockTimes others) {
        long keep = Math.max(keepMicros, others.keepMicros);
        long hold = holdMicros == 0 ? 0 : Math.max(keep, Math.max(holdMicros, others.holdMicros));
        return new LockTimes(waitMicros, hold, keep, keepMicros > 0 ? delivery : others.delivery);
    }
}
