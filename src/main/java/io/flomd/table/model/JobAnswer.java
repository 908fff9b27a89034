package io.flomd.table.model;

import io.flomd.resource.JobVerdict;
import org.jspecify.annotations.Nullable;

/**
 * What a caller of a scheduled job is told.
 *
 * @param reason a short ASCII text for the user
 * @param holder the client whose attempt the reason describes, or null
 */
public record JobAnswer(
        JobVerdict verdict, String reason, @Nullable String holder) {
    public JobAnswer(JobVerdict verdict, JobRun run) {
        this(verdict, run.describe(), run.holder().name());
    }

    public static JobAnswer refused(String reason) {
        return new JobAnswer(JobVerdict.REFUSED, reason, null);
    }
}
