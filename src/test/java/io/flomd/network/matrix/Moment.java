package io.flomd.network.matrix;

/** What the holders are doing when the fault strikes. */
enum Moment {
    /** The jobs are running. The fault strikes at a random time, unless it must avoid the {@link Heartbeats}. */
    HOLDING,
    /** The previous holder has been told to finish. The crontab line never waits, so its job is already running. */
    GRANT,
    /** The jobs have been told to finish. */
    RELEASE,
    /** Nobody holds a lock. The jobs start just after the fault has struck. */
    STARTING,
    /** The jobs are running, and finish just after the fault has struck. */
    ENDING;

    /** Whether the locks are changing hands, so that either client may hold one when the fault strikes. */
    boolean isHandover() {
        return this == GRANT || this == RELEASE;
    }
}
