package io.flomd.server.protocol;

import io.flomd.engine.LeaseSecret;
import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.PromiseAttributes;
import io.flomd.wire.ReturnCode;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of a promise to a client without a lease: it issues the secret, tells the client, and resumes the
 * session on a later connection. Only {@link #issue} is called from another thread than the conversation's.
 */
final class ConnectionPromise {
    private static final Pattern RESUME = Pattern.compile("([1-9][0-9]{0,8})@(" + LeaseSecret.FORM + ")");

    private final Conversation conversation;
    private final ClientRequests requests;
    private final LockEngine engine;
    private final LockSession session;

    /** A resumed session keeps its secret, because its client may not hear of a new one. */
    private volatile @Nullable String secret;

    private volatile boolean isIssued;

    ConnectionPromise(Conversation conversation, ClientRequests requests, LockEngine engine, LockSession session) {
        this.conversation = conversation;
        this.requests = requests;
        this.engine = engine;
        this.session = session;
        session.acceptPromises(this::issue);
    }

    private LeaseKey issue() {
        isIssued = true;
        String known =
                Objects.requireNonNullElseGet(secret, () -> UUID.randomUUID().toString());
        secret = known;
        return LeaseSecret.keyOf(known);
    }

    /** No message may be handled from then on, because the client counts the promise from its last answered one. */
    boolean isIssued() {
        return isIssued;
    }

    /** Handles the attributes of a request. Returns whether they are all that the request asks for. */
    boolean onRequest(PromiseAttributes asked, boolean isFirst) {
        if (asked.boot() > 0) {
            session.reportBoot(asked.boot());
        }
        if (asked.resume() == null) {
            if (asked.number() > 0) {
                engine.endPromise(session.id(), asked.number());
            }
            return false;
        }
        Matcher form = RESUME.matcher(asked.resume());
        if (!isFirst || !form.matches() || asked.number() < 1 || asked.number() > LockCommand.Resume.MAX_PROMISE) {
            requests.whenAnswered(() -> refuse(
                    LeaseReplyAttributes.BAD_VALUE,
                    "resume must be ATTEMPT@SECRET in the first message, with the number of the promise"));
        } else {
            secret = form.group(2);
            conversation.transitionTo(Conversation.State.AWAITING);
            requests.onRequestSubmitted();
            session.resume(LeaseSecret.keyOf(form.group(2)), asked.number(), Long.parseLong(form.group(1)));
        }
        return true;
    }

    void onResumed(LockEffect.Resumed effect) {
        requests.onAnswer();
        if (effect.refusal() != null) {
            refuse(LeaseReplyAttributes.LOST, effect.refusal());
        } else if (conversation.isLive()) {
            conversation.transitionTo(Conversation.State.SERVING);
            conversation.send(answer(ReturnCode.OK, LeaseReplyAttributes.RESUMED, null));
        }
    }

    void onPromised(LockEffect.Promised effect) {
        conversation.sendLast(LockAnswers.promised(effect, Objects.requireNonNull(secret)));
    }

    private void refuse(String state, String reason) {
        conversation.sendLast(answer(ReturnCode.LOCK_CANT_LOCK, state, reason));
    }

    private byte[] answer(ReturnCode code, String state, @Nullable String reason) {
        LockAnswers encoder = conversation.encoder();
        return encoder.answer(
                LockAnswer.FIRST,
                code,
                null,
                new LeaseReplyAttributes(state, 0, 0, reason).from(encoder.isTemporary, 0));
    }
}
