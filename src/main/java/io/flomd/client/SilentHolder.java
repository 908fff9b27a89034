package io.flomd.client;

import io.flomd.client.failover.Refusals;
import io.flomd.client.transport.Times;
import io.flomd.resource.JobVerdict;
import io.flomd.text.EscapedText;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Warns once if a library's job waits behind an attempt whose holder has fallen silent. A killed holder stalls its job
 * until its lease expires, which would otherwise look like a hang. Not thread-safe.
 */
final class SilentHolder {
    /** A live holder counts as silent only for a moment, while its renewal is under way. */
    private static final long QUIET_NANOS = 5_000_000_000L;

    private final String subject;
    private boolean isSilent;
    private long sinceNanos;
    private long nextQuestionNanos;
    private boolean hasWarned;

    /** @param subject begins the warning */
    SilentHolder(String subject) {
        this.subject = subject;
    }

    /** Takes note of the answer to a question about the run, or with null, that a question had no answer. */
    void onAnswer(@Nullable LockAnswer answer, long nowNanos) {
        LeaseReplyAttributes reply = answer == null ? null : answer.lease();
        JobVerdict verdict = answer == null ? null : JobSender.verdictOf(answer);
        if (answer == null || reply == null || verdict == null || !verdict.meetsAttempt() || reply.leftMillis() <= 0) {
            isSilent = false;
        } else if (!isSilent) {
            isSilent = true;
            sinceNanos = nowNanos;
        } else if (!hasWarned && nowNanos - sinceNanos >= QUIET_NANOS) {
            hasWarned = true;
            String holder = answer.holder() == null ? "" : " (" + answer.holder() + ")";
            OutageLog.warn(subject + EscapedText.plain(Refusals.why(reply) + holder)
                    + "; its holder has stopped renewing its lease, so this call waits until it returns or the lease"
                    + " expires");
        }
    }

    /** Returns a queue watch for a call that has no other reason to ask about its run while it is queued. */
    LongSupplier watch(Supplier<@Nullable LockAnswer> question) {
        nextQuestionNanos = System.nanoTime() + QUIET_NANOS;
        return () -> {
            if (!hasWarned && Times.hasPassed(nextQuestionNanos, System.nanoTime())) {
                onAnswer(question.get(), System.nanoTime());
                nextQuestionNanos = System.nanoTime() + QUIET_NANOS;
            }
            return hasWarned ? Times.NEVER : nextQuestionNanos;
        };
    }
}
