package io.flomd.client.lease;

import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.failover.Trust;
import io.flomd.client.transport.Times;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rule of {@link Trust} to one lease, whose promises have numbers and can be heard of late.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class LeaseValidity {
    /** Null until a server has opened the lease. */
    private @Nullable Trust trust;

    private long heard;
    private long heardNanos;
    private long givenUp;

    /** Whether a server has opened the lease. */
    boolean isKnown() {
        return trust != null;
    }

    boolean isPromised() {
        return trust != null && trust.isPromised();
    }

    /** See {@link Trust#promisedNanos}. */
    long promisedNanos(long nowNanos) {
        return trust == null ? 0 : trust.promisedNanos(nowNanos);
    }

    /** See {@link Trust#onSleep}. */
    void onSleep(long totalNanos, long wakeNanos) {
        if (trust != null) {
            trust.onSleep(totalNanos, wakeNanos);
        }
    }

    /** Returns the highest promise on which the client no longer relies. */
    long givenUp() {
        return givenUp;
    }

    /** Returns when the locks must be reported as lost, or {@link Times#NEVER} if the lease is not open. */
    long untilNanos() {
        return trust == null ? Times.NEVER : trust.untilNanos();
    }

    /** Returns when the holders must have stopped. A lease that is not open has none. */
    long stopByNanos() {
        return trust == null ? 0 : trust.stopByNanos();
    }

    void onRenewed(long sentNanos, long ttlMillis) {
        if (trust == null) {
            trust = new Trust(SessionTimeout.ofMillis(ttlMillis), sentNanos);
        } else if (!trust.isConfirmedSince(sentNanos)) {
            trust.onConfirmed(sentNanos);
            trust.onTimeout(SessionTimeout.ofMillis(ttlMillis));
        }
    }

    /** Relies on a promise, unless its news has come so late that the client has already given it up. */
    void onPromise(long number, long graceMillis, long nowNanos) {
        if (trust != null && number > givenUp) {
            trust.onPromise(graceMillis);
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
        long number = Math.max(heard, outstanding);
        boolean precedesPromise = isPromised() && sentNanos - heardNanos < 0;
        if (trust == null || !trust.isRecent(sentNanos, nowNanos) || number <= givenUp || precedesPromise) {
            return false;
        }
        trust.giveUpPromise();
        givenUp = number;
        return true;
    }
}
