package io.flomd.client.connection;

import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.failover.Trust;

/**
 * Applies the rule of {@link Trust} to one connection, which can outlast a pause of the client itself.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class SessionClock {
    final Trust trust;

    private long checkedNanos;

    /**
     * The session does not expire before this moment, so that a client that was itself inactive can ask the server
     * first.
     */
    private long graceEndNanos;

    SessionClock(long openedNanos) {
        trust = new Trust(SessionTimeout.OF_CONNECTION, openedNanos);
        checkedNanos = openedNanos;
        graceEndNanos = openedNanos;
    }

    /** Adopts the server's timeout if it is shorter than the current one. */
    void onServerTimeout(long millis) {
        SessionTimeout announced = SessionTimeout.ofMillis(millis);
        if (millis > 0 && announced.nanos() < trust.timeout().nanos()) {
            trust.onTimeout(announced);
        }
    }

    /** Relies on a promise alone, because the timeout ends with the socket. A resumed session gets a new clock. */
    void onPromise(long millis) {
        trust.onTimeout(SessionTimeout.ofMillis(0));
        trust.onPromise(millis);
    }

    boolean isHeartbeatDue(long nowNanos) {
        return !trust.isRecent(trust.confirmedNanos(), nowNanos);
    }

    /**
     * Returns whether the client must give up its locks. This method is called periodically while the connection is in
     * use.
     *
     * <p>A long gap between two calls means that the connection was idle or the process was suspended. The silence was
     * then the client's own, and the session has survived it if the kernel answered the server's keepalive probes.
     */
    boolean checkExpired(long nowNanos) {
        long heartbeatNanos = trust.timeout().heartbeatNanos();
        if (nowNanos - checkedNanos >= heartbeatNanos) {
            graceEndNanos = nowNanos + heartbeatNanos;
        }
        checkedNanos = nowNanos;
        return !isTrusted(nowNanos) && !isInGrace(nowNanos);
    }

    /** Whether the last confirmation is so recent that no server can have released the locks for silence. */
    boolean isTrusted(long nowNanos) {
        return nowNanos - trust.untilNanos() < 0;
    }

    boolean isInGrace(long nowNanos) {
        return nowNanos - graceEndNanos < 0;
    }

    /** Returns the first moment at which a server may release the locks for silence. */
    long endNanos() {
        return trust.confirmedNanos() + trust.timeout().nanos();
    }
}
