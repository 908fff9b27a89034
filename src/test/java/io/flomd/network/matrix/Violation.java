package io.flomd.network.matrix;

/** The ways in which a holder, its successor and their server can break the rules. */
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
    SKIPPED_SILENTLY,
    /** The scheduled job never ran, although a client reported that. */
    SKIPPED,
    /** A client that may wait for its lock gave up, or failed after its grant. */
    WAITER_FAILED,
    /** A caller of {@code --once-per} exited with a status that does not match what happened to the run. */
    WRONG_OUTCOME,
    /** A caller learned the outcome of a run whose job was still working. */
    REPORTED_EARLY,
    /** A caller learned the outcome of a run later than the manual allows, or never. */
    REPORTED_LATE,
    /** A restart of the only server took longer than a lease is sure to survive. */
    RESTARTED_LATE,
    /** The only server did not serve again after the cause of its outage was gone. */
    NEVER_RECOVERED
}
