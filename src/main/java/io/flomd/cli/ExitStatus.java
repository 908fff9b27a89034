package io.flomd.cli;

/** Exit statuses of flom itself, not of the command that it runs. */
final class ExitStatus {
    static final int OK = 0;
    static final int DEBUG_FEATURE_FAILED = 1;
    /** The lock to release no longer exists. */
    static final int LOCK_GONE = 1;
    /** A newer request of the same group replaced this one. */
    static final int REPLACED = 94;
    /** The command's time limit expired. */
    static final int HOLD_EXPIRED = 95;
    /** The resource does not exist, and the request could neither create it nor wait for it. */
    static final int REQUESTER_CANNOT_WAIT = 96;

    static final int UNABLE_TO_EXECUTE_COMMAND = 97;
    /** The resource was busy, or the wait timed out. */
    static final int RESOURCE_BUSY = 98;
    /** Any other failure, including a lost lock. */
    static final int GENERIC_ERROR = 99;

    static final int MAX = 255;

    private ExitStatus() {}
}
