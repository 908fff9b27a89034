package io.flomd.spring;

/** Determines whether the lock of a ShedLock job can expire while the job is still running. */
public enum JobEnd {
    /** The lock expires after {@code lockAtMostFor}, even if the job is still running. */
    CONFIGURED,
    /** The lock is held until the job finishes or the application's lease expires. {@code lockAtMostFor} is ignored. */
    LEASE
}
