package io.flomd.table.model;

import io.flomd.resource.JobVerdict;
import org.jspecify.annotations.Nullable;

/**
 * What a caller of a scheduled job is told.
 *
 * @param reason a short ASCII text for the user
 * @param holder the client whose attempt the reason describes, the operator's reason for a pause, or null
 * @param warning an ASCII text that the caller should show, or null
 * @param retryInMillis how soon a caller that is turned away may try again; 0 for never
 */
public record JobAnswer(
        JobVerdict verdict,
        String reason,
        @Nullable String holder,
        @Nullable String warning,
        long retryInMillis) {
    public JobAnswer(JobVerdict verdict, String reason, @Nullable String holder) {
        this(verdict, reason, holder, null, 0);
    }

    public JobAnswer(JobVerdict verdict, JobRun run) {
        this(
                verdict,
                run.describe(),
                run.holder().equals(JobRun.Holder.UNKNOWN) ? null : run.holder().name());
    }

    public JobAnswer withWarning(@Nullable String text) {
        return new JobAnswer(verdict, reason, holder, text, retryInMillis);
    }

    public JobAnswer withRetryIn(long millis) {
        return new JobAnswer(verdict, reason, holder, warning, millis);
    }

    public static JobAnswer refused(String reason) {
        return new JobAnswer(JobVerdict.REFUSED, reason, null);
    }
}
