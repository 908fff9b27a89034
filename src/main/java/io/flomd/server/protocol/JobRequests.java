package io.flomd.server.protocol;

import io.flomd.access.AccessSubject;
import io.flomd.admission.Admission;
import io.flomd.admission.JobAnswers;
import io.flomd.admission.Verdict;
import io.flomd.engine.LeaseHandle;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobVerdict;
import io.flomd.table.model.JobAnswer;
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
        Verdict refusal = new Admission(context.engine(), context.access(), context.leases()).ofJob(subject, message);
        JobAnswer early = refusal == null ? answers().beforeSubmitting(message) : JobAnswer.refused(describe(refusal));
        if (early != null) {
            refuse.accept(encode(early));
            return;
        }
        submit.accept(handle -> {
            long wallMillis = context.clock().wallMillis();
            unanswered.add(new Pending(message, wallMillis));
            handle.tellJob(message, wallMillis);
        });
    }

    private static String describe(Verdict refusal) {
        return refusal instanceof Verdict.TokenRemoved ? Verdict.TokenRemoved.REASON : LeaseReplyAttributes.DENIED;
    }

    /** Returns the answer to the oldest message, which the engine has now applied. */
    byte[] answerNext(LeaseKey lease) {
        Pending asked = unanswered.remove();
        return encode(answers().to(lease, asked.message, asked.wallMillis));
    }

    private JobAnswers answers() {
        return new JobAnswers(context.engine(), context.listener()::onTooManyJobs);
    }

    private byte[] encode(JobAnswer answer) {
        byte[] whole = encode(answer, answer.holder());
        return whole.length <= LockAnswers.MAX_PLAIN_BYTES ? whole : encode(answer, null);
    }

    private byte[] encode(JobAnswer answer, @Nullable String holder) {
        LeaseReplyAttributes state =
                new LeaseReplyAttributes(answer.verdict().word(), 0, answer.retryInMillis(), answer.reason());
        String element = answer.verdict() == JobVerdict.PAUSED ? JobVerdict.PAUSED_ELEMENT : null;
        return encoder.encode(
                FlomMessage.LockAnswer.FIRST, ReturnCode.OK, element, null, holder, state, 0, answer.warning());
    }
}
