package io.flomd.network.matrix;

/** What the holders are doing when the fault strikes. */
enum Moment {
    /** The jobs are running. The window covers a whole heartbeat interval. */
    HOLDING(10_000),
    /** The previous holder has been told to finish. The crontab line never waits, so its job is already running. */
    GRANT(200),
    /** The jobs have been told to finish. */
    RELEASE(200),
    /** Nobody holds a lock. The jobs start just after the fault has struck. */
    STARTING(200),
    /** The jobs are running, and finish just after the fault has struck. */
    ENDING(200);

    /** The fault strikes after a random delay that is shorter than this. */
    final int windowMillis;

    Moment(int windowMillis) {
        this.windowMillis = windowMillis;
    }

    /** Whether the locks are changing hands, so that either client may hold one when the fault strikes. */
    boolean isHandover() {
        return this == GRANT || this == RELEASE;
    }
}
