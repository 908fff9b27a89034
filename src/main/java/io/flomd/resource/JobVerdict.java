package io.flomd.resource;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link JobMessage}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public enum JobVerdict {
    /** The caller may begin an attempt once it holds the lock. */
    DUE,
    /** Another caller's attempt at the same run is under way. */
    RUNNING,
    /** The caller's own attempt is under way. */
    STARTED,
    /** The caller's report is stored. */
    RECORDED,
    SUCCEEDED,
    /** The run has failed or was lost, and the caller may not repeat it, or not yet. */
    FAILED,
    /** An earlier run has not ended. */
    OVERRUN,
    /** Another caller on the same host already waits for this run. */
    HOST_WAITS,
    /** An operator has paused the job. */
    PAUSED,
    /** The table has no room for another job, expression or run ID. */
    AT_LIMIT,
    REFUSED;

    /** The element in the server's answer that tells {@link #PAUSED} from {@link #HOST_WAITS}. */
    public static final String PAUSED_ELEMENT = "paused";

    /** Whether another caller's attempt is under way, at the same run or an earlier one. */
    public boolean meetsAttempt() {
        return this == RUNNING || this == OVERRUN;
    }

    /** Returns the state in the server's answer. That of a pause is one that every client reads as a busy lock. */
    public String word() {
        return "job-"
                + (this == PAUSED ? HOST_WAITS : this)
                        .name()
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
    }

    /** Returns null if the state is not a verdict, as in the answer of an earlier release. */
    public static @Nullable JobVerdict of(String state) {
        for (JobVerdict verdict : values()) {
            if (verdict.word().equals(state)) {
                return verdict;
            }
        }
        return null;
    }
}
