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
    private SessionTimeout timeout;
    private long confirmedNanos;

    /** The grace time of the promise on which the client relies, or null. */
    private @Nullable SessionTimeout grace;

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

    /** Returns what is left of the promise, if the host has slept this long since the last confirmation. */
    public long promisedNanos(long sleptNanos, long nowNanos) {
        return grace == null ? 0 : Math.max(0, untilNanos() - nowNanos - sleptNanos);
    }

    /** Returns when the locks must be reported as lost. */
    public long untilNanos() {
        return confirmedNanos + Math.max(timeout.trustedNanos(), grace == null ? 0 : grace.trustedNanos());
    }

    /** Returns when the holders must have stopped. */
    public long stopByNanos() {
        return confirmedNanos + Math.max(timeout.stoppedNanos(), grace == null ? 0 : grace.stoppedNanos());
    }
}
