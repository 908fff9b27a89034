package io.flomd.admission;

import io.flomd.engine.LockEngine;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobVerdict;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.LeaseKey;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the caller of a scheduled job is told, for all interfaces. Thread-safe.
 *
 * @param onTooManyJobs counts a job that the table has no room for
 */
public record JobAnswers(LockEngine engine, Runnable onTooManyJobs) {
    private static final long ASK_AGAIN_MILLIS = 2_000;

    /** Returns the refusal of a message that other nodes might not be able to read, or null if it may be submitted. */
    public @Nullable JobAnswer beforeSubmitting(JobMessage message) {
        String why = message.isScheduled() ? engine.query(table -> table.jobs().refusalOfLevel(message)) : null;
        return why == null ? null : JobAnswer.refused(why);
    }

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
        return answer.verdict() == JobVerdict.STARTED ? new JobAnswer(answer.verdict(), answer.reason(), null) : answer;
    }
}
