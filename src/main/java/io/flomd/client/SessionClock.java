package io.flomd.client;

/**
 * Applies the {@link SessionTimeout} to one connection. All moments are values of {@link System#nanoTime()}. Not
 * thread-safe.
 */
final class SessionClock {
    private SessionTimeout timeout = SessionTimeout.OF_CONNECTION;

    /** When the most recently answered request was sent. Initially, when the connection was opened. */
    private long confirmedNanos;

    private long checkedNanos;

    /**
     * The session does not expire before this moment, so that a client that was itself inactive can ask the server
     * first.
     */
    private long graceEndNanos;

    SessionClock(long openedNanos) {
        confirmedNanos = openedNanos;
        checkedNanos = openedNanos;
        graceEndNanos = openedNanos;
    }

    /** Adopts the server's timeout if it is shorter than the current one. */
    void onServerTimeout(long millis) {
        SessionTimeout announced = SessionTimeout.ofMillis(millis);
        if (millis > 0 && announced.nanos() < timeout.nanos()) {
            timeout = announced;
        }
    }

    /** Counts the grace time of a promise instead of the session timeout. A resumed session gets a new clock. */
    void onPromise(long millis) {
        timeout = SessionTimeout.ofPromise(millis);
    }

    long trustedUntilNanos() {
        return confirmedNanos + timeout.trustedNanos();
    }

    void onConfirmed(long sentNanos) {
        confirmedNanos = sentNanos;
    }

    boolean isConfirmedSince(long momentNanos) {
        return confirmedNanos - momentNanos >= 0;
    }

    boolean isHeartbeatDue(long nowNanos) {
        return nowNanos - confirmedNanos >= timeout.heartbeatNanos();
    }

    /**
     * Returns whether the client must give up its locks. This method is called periodically while the connection is in
     * use.
     *
     * <p>A long gap between two calls means that the connection was idle or the process was suspended. The silence was
     * then the client's own, and the session has survived it if the kernel answered the server's keepalive probes.
     */
    boolean checkExpired(long nowNanos) {
        if (nowNanos - checkedNanos >= timeout.heartbeatNanos()) {
            graceEndNanos = nowNanos + timeout.heartbeatNanos();
        }
        checkedNanos = nowNanos;
        return !isTrusted(nowNanos) && !isInGrace(nowNanos);
    }

    /** Whether the last confirmation is so recent that no server can have released the locks for silence. */
    boolean isTrusted(long nowNanos) {
        return nowNanos - confirmedNanos < timeout.trustedNanos();
    }

    /** Like {@link #isTrusted}, but also counts the time for which the host has slept. */
    boolean isTrustedDespite(SleepDetector sleep, long nowNanos) {
        return isTrusted(nowNanos + sleep.sleptNanosAfter(confirmedNanos));
    }

    boolean isInGrace(long nowNanos) {
        return nowNanos - graceEndNanos < 0;
    }

    /** Returns the moment by which the holders must have stopped, unless the server confirms the session again. */
    long stopByNanos() {
        return confirmedNanos + timeout.stoppedNanos();
    }

    /** Returns the first moment at which a server may release the locks for silence. */
    long endNanos() {
        return confirmedNanos + timeout.nanos();
    }
}
