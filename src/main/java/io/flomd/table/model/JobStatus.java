package io.flomd.table.model;

import org.jspecify.annotations.Nullable;

/**
 * What the alerts say about a job at one moment.
 *
 * @param pause the pause that covers the job and ends last, or null
 */
public record JobStatus(
        boolean hasFailed,
        boolean isOverdue,
        boolean isNearlyFull,
        @Nullable JobPause pause) {
    public boolean needsAttention() {
        return hasFailed || isOverdue || isNearlyFull;
    }
}
