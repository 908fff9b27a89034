package io.flomd.client;

import io.flomd.client.transport.Times;
import org.jspecify.annotations.Nullable;

/**
 * How long the client may trust one lease. It must stop relying on its locks before a server can give them to another
 * client. It therefore counts from the moment when it <em>sent</em> the last confirmed renewal, and trusts only
 * {@linkplain SessionTimeout a part} of the time to live, or of the grace time of a stopping server's promise.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class LeaseValidity {
    private @Nullable SessionTimeout ttl;
    private long renewedNanos;

    /** The grace time of the promise on which the client relies, or null. */
    private @Nullable SessionTimeout grace;

    private long heard;
    private long heardNanos;
    private long givenUp;

    /** Whether a server has opened the lease. */
    boolean isKnown() {
        return ttl != null;
    }

    boolean isPromised() {
        return grace != null;
    }

    /** Returns the highest promise on which the client no longer relies. */
    long givenUp() {
        return givenUp;
    }

    /** Returns when the locks must be reported as lost, or {@link Times#NEVER} if the lease is not open. */
    long untilNanos() {
        return ttl == null
                ? Times.NEVER
                : renewedNanos + Math.max(ttl.trustedNanos(), grace == null ? 0 : grace.trustedNanos());
    }

    /** Returns when the holders must have stopped. */
    long stopByNanos() {
        return renewedNanos + Math.max(ttl == null ? 0 : ttl.stoppedNanos(), grace == null ? 0 : grace.stoppedNanos());
    }

    void onRenewed(long sentNanos, long ttlMillis) {
        if (ttl == null || sentNanos - renewedNanos > 0) {
            renewedNanos = sentNanos;
            ttl = SessionTimeout.ofMillis(ttlMillis);
        }
    }

    /** Relies on a promise, unless its news has come so late that the client has already given it up. */
    void onPromise(long number, long graceMillis, long nowNanos) {
        if (ttl != null && number > givenUp) {
            grace = SessionTimeout.ofPromise(graceMillis);
            heard = Math.max(heard, number);
            heardNanos = nowNanos;
        }
    }

    /**
     * Returns to the time to live after a renewal, if that renewal is recent and followed the promise.
     *
     * @param outstanding the promise that the server has named, of which the client may never have heard
     * @return whether the server must be told
     */
    boolean giveUpPromise(long outstanding, long sentNanos, long nowNanos) {
        boolean isRecent = ttl != null && nowNanos - sentNanos < ttl.heartbeatNanos();
        long number = Math.max(heard, outstanding);
        if (!isRecent || number <= givenUp || (grace != null && sentNanos - heardNanos < 0)) {
            return false;
        }
        grace = null;
        givenUp = number;
        return true;
    }
}
