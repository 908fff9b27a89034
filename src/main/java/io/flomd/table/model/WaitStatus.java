package io.flomd.table.model;

import org.jspecify.annotations.Nullable;

/**
 * Whether a request is in a deadlock, or may get into one.
 *
 * @param deadlock the cycle in which this is the newest request; null if none was found
 */
public record WaitStatus(@Nullable Deadlock deadlock, Risk risk) {
    /** What could still put the request into a deadlock cycle. */
    public enum Risk {
        /** The request cannot get into a cycle, or is no longer waiting. */
        NONE,
        /** A cycle could form if the request's connection is granted another lock while it waits. */
        POSSIBLE,
        /** A cycle exists, or could form once an earlier waiter reaches the overtaking limit. */
        CERTAIN,
        /** The search took more than {@link io.flomd.table.LockTable#MAX_DEADLOCK_STEPS} steps. */
        UNKNOWN
    }
}
