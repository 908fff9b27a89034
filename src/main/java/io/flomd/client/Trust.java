package io.flomd.client;

import org.jspecify.annotations.Nullable;

/**
 * For how long a client may rely on the locks of one session, which is a connection or a lease. It must stop before a
 * server can give them to another client. It therefore counts from the moment when it <em>sent</em> the last confirmed
 * message, and trusts only {@linkplain SessionTimeout a part} of the session timeout, or of the grace time of a
 * stopping server's promise.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class Trust {
    private SessionTimeout timeout;
    private long confirmedNanos;

    /** The grace time of the promise on which the client relies, or null. */
    private @Nullable SessionTimeout grace;

    Trust(SessionTimeout timeout, long confirmedNanos) {
        this.timeout = timeout;
        this.confirmedNanos = confirmedNanos;
    }

    SessionTimeout timeout() {
        return timeout;
    }

    void onTimeout(SessionTimeout changed) {
        timeout = changed;
    }

    /** Returns when the last confirmed message was sent. */
    long confirmedNanos() {
        return confirmedNanos;
    }

    void onConfirmed(long sentNanos) {
        confirmedNanos = sentNanos;
    }

    boolean isConfirmedSince(long momentNanos) {
        return confirmedNanos - momentNanos >= 0;
    }

    void onPromise(long graceMillis) {
        grace = SessionTimeout.ofPromise(graceMillis);
    }

    boolean isPromised() {
        return grace != null;
    }

    /** Whether the answer to a message that was sent at this time leaves enough time to go on without a promise. */
    boolean isRecent(long sentNanos, long nowNanos) {
        return nowNanos - sentNanos < timeout.heartbeatNanos();
    }

    void giveUpPromise() {
        grace = null;
    }

    /** Returns what is left of the promise, if the host has slept this long since the last confirmation. */
    long promisedNanos(long sleptNanos, long nowNanos) {
        return grace == null ? 0 : Math.max(0, untilNanos() - nowNanos - sleptNanos);
    }

    /** Returns when the locks must be reported as lost. */
    long untilNanos() {
        return confirmedNanos + Math.max(timeout.trustedNanos(), grace == null ? 0 : grace.trustedNanos());
    }

    /** Returns when the holders must have stopped. */
    long stopByNanos() {
        return confirmedNanos + Math.max(timeout.stoppedNanos(), grace == null ? 0 : grace.stoppedNanos());
    }
}
