package io.flomd.cli.options;

/**
 * What one invocation of flom does. Each invocation has exactly one action, which is {@link #RUN} unless an option
 * selects another.
 */
public enum Action {
    /** Runs a command while a lock is held. */
    RUN,
    TAKE,
    EXTEND,
    RELEASE_KEY,
    RELEASE,
    FORGET,
    PAUSE,
    RESUME,
    SHOW,
    JOBS,
    CONSOLE,
    QUIESCE_EXIT,
    IMMEDIATE_EXIT,
    /** Prints the version, the list of signals, or both. */
    DESCRIBE,
    UNIQUE_ID,
    DEBUG_FEATURE;

    /** Whether the action acquires a lock. */
    public boolean acquiresLock() {
        return this == RUN || this == TAKE;
    }

    /** Whether the action needs the service's HTTP API, but not its lock port. */
    public boolean usesOnlyHttp() {
        return this == RELEASE
                || this == FORGET
                || this == PAUSE
                || this == RESUME
                || this == SHOW
                || this == JOBS
                || this == CONSOLE;
    }
}
