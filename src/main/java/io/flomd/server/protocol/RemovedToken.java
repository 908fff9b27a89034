package io.flomd.server.protocol;

import io.flomd.admission.Verdict;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;

/**
 * Turns away a new request on a connection whose token has been removed.
 *
 * <p>A client presents its token only when it connects, so it may well have a newer one. It is therefore first made to
 * repeat the request on a new connection. The request is refused only if the client has just presented the removed
 * token again. Use on the conversation's thread only.
 */
final class RemovedToken {
    /** For how long the token with which a client has connected counts as the only one that it has. */
    private static final long RECENT_MICROS = 10_000_000;

    private final Conversation conversation;
    private final ClientRequests requests;
    private final ConversationContext context;
    private final ClientLink link;
    private final long refusesUntilMicros;
    private int undecided;
    private long unlocks;

    /** @param isRemoved whether the token had already been removed when the client presented it */
    RemovedToken(
            Conversation conversation,
            ClientRequests requests,
            ConversationContext context,
            ClientLink link,
            boolean isRemoved) {
        this.conversation = conversation;
        this.requests = requests;
        this.context = context;
        this.link = link;
        this.refusesUntilMicros = isRemoved ? context.clock().nowMicros() + RECENT_MICROS : Long.MIN_VALUE;
    }

    /**
     * Answers a request, or closes the connection if no lock depends on it.
     *
     * @param number the number of a lease's request, or 0
     */
    void turnAway(long number) {
        if (context.clock().nowMicros() < refusesUntilMicros) {
            byte[] refusal = answer(ReturnCode.INVALID_OPTION, LeaseReplyAttributes.BAD_VALUE, number);
            if (conversation.state() == Conversation.State.NEW) {
                conversation.sendLast(refusal);
            } else {
                requests.whenAnswered(() -> conversation.send(refusal));
            }
            return;
        }
        undecided++;
        requests.onRequestSubmitted();
        afterUnlocks(() -> {
            conversation.send(answer(ReturnCode.LOCK_BUSY, LeaseReplyAttributes.OTHER_CONNECTION, number));
            undecided--;
            requests.onAnswer();
        });
    }

    /** Whether a message must wait, because its answer would overtake that to a request that is being turned away. */
    boolean delays(FlomMessage message) {
        if (message instanceof FlomMessage.Unlock unlock && unlock.request() == 0) {
            unlocks++;
            return false;
        }
        return undecided > 0;
    }

    /** Waits until the table has seen all unlocks, and closes the connection unless a lock still depends on it. */
    @SuppressWarnings("FutureReturnValueIgnored") // the flush cannot fail
    private void afterUnlocks(Runnable ifInUse) {
        long before = unlocks;
        context.engine()
                .flush()
                .thenRun(() -> link.schedule(Duration.ZERO, () -> {
                    if (!context.engine().query(table -> table.holdsOrWaits(conversation.sessionId()))) {
                        conversation.endSession();
                    } else if (unlocks != before) {
                        afterUnlocks(ifInUse);
                    } else {
                        ifInUse.run();
                    }
                }));
    }

    private byte[] answer(ReturnCode code, String state, long number) {
        LeaseReplyAttributes why = new LeaseReplyAttributes(state, number, 0, Verdict.TokenRemoved.REASON);
        return conversation.encoder().answer(FlomMessage.LockAnswer.FIRST, code, null, why);
    }
}
