package io.flomd.table;

import org.jspecify.annotations.Nullable;

/**
 * Whether a request is in a deadlock, or may get into one.
 *
 * @param deadlock cycle whose latest request this is; null if none was found
 */
public record WaitStatus(@Nullable Deadlock deadlock, Risk risk) {
    /** Event that may still close such a cycle. */
    public enum Risk {
        /** Nothing, or the request does not wait. */
        NONE,
        /** The grant of a lock to a connection that waits for another one. */
        POSSIBLE,
        /** The overtaking limit, or a cycle already exists. */
        CERTAIN,
        /** The search took more than {@link LockTable#MAX_DEADLOCK_STEPS} steps. */
        UNKNOWN
    }
}
