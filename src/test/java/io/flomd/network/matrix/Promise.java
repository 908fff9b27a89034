package io.flomd.network.matrix;

/**
 * What the manual promises one client after a failure.
 *
 * @param keepsLock whether the holder is unaffected, in which case the times do not apply
 * @param stopMillis the time within which the holder stops
 * @param nextMillis the time within which the next job starts
 * @param needsFencing whether the jobs may overlap until the holder has to stop
 */
record Promise(boolean keepsLock, long stopMillis, long nextMillis, boolean needsFencing) {
    static final Promise UNAFFECTED = new Promise(true, 0, 0, false);
}
