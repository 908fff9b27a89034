package io.flomd.network.matrix;

/**
 * What one client can expect after a failure.
 *
 * @param mustSurvive whether the holder must complete its job and report success
 * @param stopMillis the time within which a holder stops if it loses its lock
 * @param nextMillis the time within which the next job starts, unless a holder that survives is still working
 * @param needsFencing whether the jobs may overlap until the holder has to stop
 */
record Promise(boolean mustSurvive, long stopMillis, long nextMillis, boolean needsFencing) {
    /** Returns the same times for a holder that must survive. */
    Promise survived() {
        return new Promise(true, stopMillis, nextMillis, false);
    }
}
