package io.flomd.client.failover;

import org.jspecify.annotations.Nullable;

/**
 * For how long a client may rely on the locks of one session, which is a connection or a lease. It must stop before a
 * server can give them to another client. It therefore counts from the moment when it <em>sent</em> the last confirmed
 * message, and trusts only {@linkplain SessionTimeout a part} of the session timeout, or of the grace time of a
 * stopping server's promise.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
public final class Trust {
    /**
     * How long a client that has slept through its promise may ask a server before it gives up. The sleep may have been
     * a step of the wall clock, and a server that was away has not counted it.
     */
    private static final long ASK_NANOS = 2_000_000_000L;

    /** How long its holders then have to stop. */
    private static final long STOP_NANOS = 1_000_000_000;

    private SessionTimeout timeout;
    private long confirmedNanos;

    /** The grace time of the promise on which the client relies, or null. */
    private @Nullable SessionTimeout grace;

    private long sleptNanos;
    private long wakeNanos;

    public Trust(SessionTimeout timeout, long confirmedNanos) {
        this.timeout = timeout;
        this.confirmedNanos = confirmedNanos;
    }

    public SessionTimeout timeout() {
        return timeout;
    }

    public void onTimeout(SessionTimeout changed) {
        timeout = changed;
    }

    /** Returns when the last confirmed message was sent. */
    public long confirmedNanos() {
        return confirmedNanos;
    }

    public void onConfirmed(long sentNanos) {
        confirmedNanos = sentNanos;
    }

    public boolean isConfirmedSince(long momentNanos) {
        return confirmedNanos - momentNanos >= 0;
    }

    public void onPromise(long graceMillis) {
        grace = SessionTimeout.ofPromise(graceMillis);
    }

    public boolean isPromised() {
        return grace != null;
    }

    /** Whether the answer to a message that was sent at this time leaves enough time to go on without a promise. */
    public boolean isRecent(long sentNanos, long nowNanos) {
        return nowNanos - sentNanos < timeout.heartbeatNanos();
    }

    public void giveUpPromise() {
        grace = null;
    }

    /**
     * Sets how long the host has slept since the last confirmation, and when it last woke. That time counts against a
     * promise, although the monotonic clock stood still.
     */
    public void onSleep(long totalNanos, long lastWakeNanos) {
        sleptNanos = totalNanos;
        wakeNanos = lastWakeNanos;
    }

    /** Returns what is left of the promise. */
    public long promisedNanos(long nowNanos) {
        return grace == null ? 0 : Math.max(0, untilNanosIfAwake() - nowNanos - sleptNanos);
    }

    /** Returns when the locks must be reported as lost. */
    public long untilNanos() {
        return despiteSleep(untilNanosIfAwake(), ASK_NANOS);
    }

    private long untilNanosIfAwake() {
        return confirmedNanos + Math.max(timeout.trustedNanos(), grace == null ? 0 : grace.trustedNanos());
    }

    /** Returns when the holders must have stopped. */
    public long stopByNanos() {
        long ifAwakeNanos = confirmedNanos + Math.max(timeout.stoppedNanos(), grace == null ? 0 : grace.stoppedNanos());
        return despiteSleep(ifAwakeNanos, ASK_NANOS + STOP_NANOS);
    }

    /** Brings a deadline of a promise forward by the sleep, but leaves this much time after the wake-up. */
    private long despiteSleep(long deadlineNanos, long leastNanos) {
        long spareNanos = Math.max(0, deadlineNanos - wakeNanos - leastNanos);
        return grace == null ? deadlineNanos : deadlineNanos - Math.min(sleptNanos, spareNanos);
    }
}
