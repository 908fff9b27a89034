package io.flomd.server.protocol;

import io.flomd.access.AccessSubject;
import io.flomd.admission.Verdict;
import io.flomd.engine.LeaseHandle;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobVerdict;
import io.flomd.resource.LockMode;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.JobAnswer;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.LeaseKey;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Admits and answers the messages about scheduled jobs on one connection. Use on the conversation's thread only. */
final class JobRequests {
    private static final String IN_MEMORY =
            "the server keeps its records of runs in memory, so the job can run again after a restart; make the server persistent";

    private record Pending(JobMessage message, long wallMillis) {}

    private final ConversationContext context;
    private final AccessSubject subject;
    private final LockAnswers encoder;
    private final Queue<Pending> unanswered = new ArrayDeque<>(1);

    JobRequests(ConversationContext context, AccessSubject subject, LockAnswers encoder) {
        this.context = context;
        this.subject = subject;
        this.encoder = encoder;
    }

    /** Passes either a command to {@code submit} or an answer to {@code refuse}. */
    void onMessage(String text, Consumer<Consumer<LeaseHandle>> submit, Consumer<byte[]> refuse) {
        JobMessage message;
        try {
            message = JobMessage.decode(text);
        } catch (IllegalArgumentException e) {
            refuse.accept(encode(JobAnswer.refused(String.valueOf(LeaseAnswers.truncate(e.getMessage())))));
            return;
        }
        String obstacle = obstacle(message);
        if (obstacle != null) {
            refuse.accept(encode(JobAnswer.refused(obstacle)));
            return;
        }
        submit.accept(handle -> {
            long wallMillis = context.clock().wallMillis();
            unanswered.add(new Pending(message, wallMillis));
            handle.tellJob(message, wallMillis);
        });
    }

    private @Nullable String obstacle(JobMessage message) {
        AcquireRequest lock = new AcquireRequest(message.job(), LockMode.EX, 0, false, true, 0);
        // A report concerns only the caller's own attempt, and a holder must always be able to finish.
        if (!message.step().isReport() && !context.access().allowsLock(subject, lock)) {
            return subject.hasRemovedToken() ? Verdict.TokenRemoved.REASON : LeaseAnswers.DENIED;
        }
        int level = context.engine().query(LockTable::level);
        if (level < LockTable.LEVEL_6) {
            return "the cluster cannot run jobs once per period until all nodes run flomd 1.2.0 or later"
                    + " and flom.cluster.max-level allows table level 6";
        }
        // A node of 1.2.0 could not read the details in the log. The client repeats its message without them.
        return level < LockTable.LEVEL_7 && !message.isPlain() ? "the details of a job require table level 7" : null;
    }

    /** Returns the answer to the oldest message, which the engine has now applied. */
    byte[] answerNext(LeaseKey lease) {
        Pending asked = unanswered.remove();
        JobAnswer answer = context.engine().query(table -> table.jobs().answer(lease, asked.message, asked.wallMillis));
        if (answer.verdict() == JobVerdict.AT_LIMIT) {
            context.listener().onTooManyJobs();
        }
        return answer.verdict() == JobVerdict.STARTED
                ? encode(new JobAnswer(answer.verdict(), answer.reason(), null).withWarning(warning(asked)))
                : encode(answer);
    }

    /** A server in memory warns at the first run of each job, which is the one that may be a repetition. */
    private @Nullable String warning(Pending asked) {
        JobHistory job = context.engine().query(table -> table.jobs().find(asked.message.job(), asked.wallMillis));
        return !context.engine().leasesOutliveServer()
                        && job != null
                        && job.runs().size() == 1
                ? IN_MEMORY
                : null;
    }

    private byte[] encode(JobAnswer answer) {
        byte[] whole = encode(answer, answer.holder());
        return whole.length <= LockAnswers.MAX_PLAIN_BYTES ? whole : encode(answer, null);
    }

    private byte[] encode(JobAnswer answer, @Nullable String holder) {
        LeaseReplyAttributes state =
                new LeaseReplyAttributes(answer.verdict().word(), 0, answer.retryInMillis(), answer.reason());
        return encoder.encode(
                FlomMessage.LockAnswer.FIRST, ReturnCode.OK, null, null, holder, state, 0, answer.warning());
    }
}
