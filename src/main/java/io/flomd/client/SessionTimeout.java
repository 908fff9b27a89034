package io.flomd.client;

import io.flomd.client.transport.Times;

/**
 * The rule by which a holder stops before a server can release its locks for silence (ADR-24). It is the same for a
 * connection and for a lease, whose time to live is its session timeout.
 *
 * <p>All times count from the moment at which the client <em>sent</em> the last message that the server confirmed. The
 * server counts from when it received that message, which is later.
 *
 * @param nanos for how long the server keeps the locks of a silent client, at least
 */
record SessionTimeout(long nanos) {
    /**
     * The longest session timeout of a connection. It also applies if the server announces none. A cluster relies on
     * this limit when it releases the locks of a lost node.
     */
    static final SessionTimeout OF_CONNECTION = ofMillis(30_000);

    private static final int HEARTBEATS = 3;
    private static final double TRUSTED_FRACTION = 0.8;
    private static final double MARGIN_FRACTION = 0.1;
    private static final long MAX_MARGIN_NANOS = 1_000_000_000;

    static SessionTimeout ofMillis(long millis) {
        return new SessionTimeout(Times.nanosOfMillis(millis));
    }

    /** Returns the time after which the next heartbeat or renewal is due. */
    long heartbeatNanos() {
        return nanos / HEARTBEATS;
    }

    /** Returns the time after which the client reports its locks as lost. */
    long trustedNanos() {
        return (long) (TRUSTED_FRACTION * nanos);
    }

    /**
     * Returns the time after which the holder must have stopped. The rest allows for clock drift and for a killed
     * process to exit.
     */
    long stoppedNanos() {
        return nanos - Math.min(MAX_MARGIN_NANOS, (long) (MARGIN_FRACTION * nanos));
    }
}
