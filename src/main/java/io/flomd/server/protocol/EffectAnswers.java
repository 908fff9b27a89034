package io.flomd.server.protocol;

import static io.flomd.server.protocol.Conversation.State.AWAITING;
import static io.flomd.server.protocol.Conversation.State.SERVING;

import io.flomd.engine.ClientLog;
import io.flomd.resource.ResourceName;
import io.flomd.server.protocol.ServerListener.Loss;
import io.flomd.server.protocol.ServerListener.Violation;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.wire.FlomMessage.LockAnswer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Converts the engine's effects on a session into answers to its client, or disconnects the client. */
record EffectAnswers(Conversation conversation, ClientRequests requests, LockAnswers answers, ServerListener listener)
        implements LockEffect.SessionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(EffectAnswers.class);

    @Override
    public void onGranted(LockEffect.Granted effect) {
        if (effect.immediate()) {
            onFirstAnswer(effect.request());
        }
        conversation.send(answers.granted(effect, requests.tokensWanted(), requests.warning(effect)));
    }

    @Override
    public void onAllGranted(LockEffect.AllGranted effect) {
        if (effect.immediate()) {
            onFirstAnswer(effect.request());
        }
        int step = effect.immediate() ? LockAnswer.FIRST : LockAnswer.LATER;
        conversation.send(answers.granted(
                step, effect.locks(), null, requests.warning(effect.session(), effect.request(), effect.locks())));
    }

    /**
     * Handles the loss of one lock of a compound request. The connection stays open, because the client still holds the
     * request's other locks.
     */
    @Override
    public void onLost(LockEffect.Lost effect) {
        logEntry(effect.session())
                .addKeyValue("resource", effect.resource().text())
                .log(
                        "{} lost its lock on {}: {}",
                        ClientLog.name(conversation.client()),
                        effect.resource(),
                        effect.reason());
        conversation.send(LockAnswers.lost(effect.loss(), effect.resource(), effect.reason()));
    }

    @Override
    public void onEnqueued(LockEffect.Enqueued effect) {
        if (effect.immediate()) {
            onFirstAnswer(effect.request());
        }
        conversation.send(answers.enqueued(effect, requests.holdersWanted(), requests.compoundsUsed()));
    }

    @Override
    public void onAwaitsCreation(LockEffect.AwaitsCreation effect) {
        onFirstAnswer(effect.request());
        conversation.send(answers.awaitsCreation(requests.holdersWanted()));
    }

    @Override
    public void onRefused(LockEffect.Refused effect) {
        // FLoM quirk: the connection is closed if its first request names an invalid or missing resource.
        boolean isLast = conversation.state() == AWAITING
                && effect.immediate()
                && (effect.refusal().kind() == Refusal.Kind.ABSENT
                        || effect.refusal().kind() == Refusal.Kind.BAD_NAME);
        if (effect.immediate() && !isLast) {
            onFirstAnswer(effect.request());
        }
        byte[] answer =
                answers.refused(effect, requests.holdersWanted(), requests.reasonsWanted(), requests.compoundsUsed());
        if (isLast) {
            conversation.sendLast(answer);
        } else {
            conversation.send(answer);
        }
    }

    @Override
    public void onRevoked(LockEffect.Revoked effect) {
        // Disconnect the client, because FLoM's clients notice that they have lost a lock only when their connection
        // closes.
        logEntry(effect.session())
                .addKeyValue("resource", effect.resource().text())
                .log(
                        "{} lost its lock on {} and its connection: {}",
                        ClientLog.name(conversation.client()),
                        effect.resource(),
                        effect.reason());
        explainRevocation(effect.resource(), effect.reason());
        onLost(Loss.REVOKED);
        conversation.endSession();
    }

    private void explainRevocation(@Nullable ResourceName lock, @Nullable String reason) {
        if (reason != null && requests.reasonsWanted() && conversation.isLive()) {
            conversation.send(LockAnswers.lost(LeaseStatus.REVOKED, lock, reason));
            conversation.stopTime.onLossAnnounced();
        }
    }

    @Override
    public void onPromised(LockEffect.Promised effect) {
        requests.promise().onPromised(effect);
    }

    @Override
    public void onResumed(LockEffect.Resumed effect) {
        requests.promise().onResumed(effect);
    }

    @Override
    public void onSessionEnded(LockEffect.SessionEnded effect) {
        if (effect.end().isViolation()) {
            listener.onViolation(Violation.WRONG_UNLOCK);
            logEntry(effect.session())
                    .log(
                            "{} tried to unlock {}: {}; closing its connection",
                            ClientLog.name(conversation.client()),
                            effect.resource(),
                            effect.end());
        } else if (effect.reason() != null) {
            logEntry(effect.session())
                    .log(
                            "{} lost its connection and its locks: {}",
                            ClientLog.name(conversation.client()),
                            effect.reason());
        }
        if (effect.end() == SessionEnd.REVOKED) {
            explainRevocation(null, effect.reason());
            onLost(Loss.REVOKED);
        } else if (effect.end() == SessionEnd.NODE_LOST) {
            onLost(Loss.NODE_LOST);
        }
        if (effect.end() == SessionEnd.RETIRED) {
            conversation.onSessionDrained();
        } else {
            conversation.onSessionEnded();
        }
    }

    /** Does nothing, because {@link LeaseRequests} handles leases. */
    @Override
    public void onLeaseReply(LockEffect.LeaseReply effect) {}

    @Override
    public void onExpired(LockEffect.Expired effect) {}

    @Override
    public void onKept(LockEffect.Kept effect) {
        conversation.stopTime.onKept(effect);
    }

    private void onLost(Loss why) {
        if (conversation.isLive()) {
            listener.onLost(why);
        }
    }

    private LoggingEventBuilder logEntry(SessionId session) {
        return ClientLog.about(LOG.atWarn(), conversation.client(), session);
    }

    private void onFirstAnswer(long request) {
        requests.onFirstAnswer(request);
        if (conversation.state() == AWAITING) {
            conversation.transitionTo(SERVING);
        }
    }
}
