package io.flomd.network.matrix;

/**
 * When a fault began and ended, in epoch milliseconds.
 *
 * @param stopFrom when the holder's time to stop begins: at the fault, or when a frozen holder resumes
 * @param nextFrom when the successor's time to start begins: at the fault, or when the only server is back
 * @param extraElections how many more elections the cluster has held than the fault needs
 */
record Timeline(long stopFrom, long nextFrom, int extraElections) {
    /** A cluster that holds more elections than this is unstable, so further ones earn it no time. */
    static final int MAX_EXTRA_ELECTIONS = 2;

    /** Returns when the next job is due. */
    long nextDue(Promise promise) {
        return nextFrom + promise.nextMillis() + Math.min(extraElections, MAX_EXTRA_ELECTIONS) * Timers.EXTRA_ELECTION;
    }
}
