package io.flomd.cli.terminal;

/** Exit statuses of flom itself, not of the command that it runs. */
public final class ExitStatus {
    public static final int OK = 0;
    public static final int DEBUG_FEATURE_FAILED = 1;
    /** The lock to release no longer exists. */
    public static final int LOCK_GONE = 1;
    /** An operator has paused the scheduled job. */
    static final int JOB_PAUSED = 92;
    /** The run of a scheduled job has failed elsewhere or was done by other work, or an earlier run has not ended. */
    static final int JOB_FAILED = 93;
    /** A newer request of the same group replaced this one. */
    static final int REPLACED = 94;
    /** The command's time limit expired. */
    public static final int HOLD_EXPIRED = 95;
    /** The resource does not exist, and the request could neither create it nor wait for it. */
    public static final int REQUESTER_CANNOT_WAIT = 96;

    public static final int UNABLE_TO_EXECUTE_COMMAND = 97;
    /** The resource was busy, or the wait timed out. */
    public static final int RESOURCE_BUSY = 98;
    /** Any other failure, including a lost lock. */
    public static final int GENERIC_ERROR = 99;

    public static final int MAX = 255;

    private ExitStatus() {}
}
