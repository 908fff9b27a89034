package io.flomd.network.matrix;

/** The ways in which a holder and its successor can break the rules. */
enum Violation {
    /** Both jobs ran at the same time, although the manual does not ask for fencing. */
    OVERLAP,
    /** The holder worked for longer than the manual allows. */
    STOPPED_LATE,
    /** The next job started later than the manual allows. */
    RESUMED_LATE,
    /** The next job never started. */
    NEVER_RESUMED,
    /** A holder that should have kept its lock did not succeed. */
    LOST_LOCK,
    /** A client exited with status 0, although its job was cut short or worked without the lock. */
    FALSE_SUCCESS,
    /** The scheduled job ran twice in one period. */
    RAN_TWICE,
    /** The scheduled job never ran, and no client reported a failure. */
    SKIPPED_SILENTLY
}
