package io.flomd.admission;

import io.flomd.engine.LockEngine;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobVerdict;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.LeaseKey;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the caller of a scheduled job is told, for all interfaces. Thread-safe.
 *
 * @param onTooManyJobs counts a job that the table has no room for
 */
public record JobAnswers(LockEngine engine, Runnable onTooManyJobs) {
    private static final long ASK_AGAIN_MILLIS = 2_000;
    private static final String IN_MEMORY =
            "the server keeps its records of runs in memory, so the job can run again after a restart; make the server persistent";

    /** Returns the answer to a message that the engine has applied with this time of day. */
    public JobAnswer to(LeaseKey lease, JobMessage message, long wallMillis) {
        long outageMicros = engine.latestOutageMicros();
        JobAnswer answer = engine.query(table -> {
            JobAnswer decided = table.jobs().answer(lease, message, wallMillis);
            return table.jobs().isBlockedBySilentClient(lease, message, decided.verdict(), outageMicros)
                    ? decided.withRetryIn(ASK_AGAIN_MILLIS)
                    : decided;
        });
        if (answer.verdict() == JobVerdict.AT_LIMIT) {
            onTooManyJobs.run();
        }
        return answer.verdict() == JobVerdict.STARTED
                ? new JobAnswer(answer.verdict(), answer.reason(), null).withWarning(warning(message, wallMillis))
                : answer;
    }

    /** A server in memory warns at the first run of each job, which is the one that may be a repetition. */
    private @Nullable String warning(JobMessage message, long wallMillis) {
        JobHistory job = engine.query(table -> table.jobs().find(message.job(), wallMillis));
        return !engine.leasesOutliveServer() && job != null && job.runs().size() == 1 ? IN_MEMORY : null;
    }
}
