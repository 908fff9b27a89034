package io.flomd.client.connection;

import io.flomd.client.LockLoss;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.ReturnCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches the answers on one connection to their requests.
 *
 * <p>The protocol has no request ids. The server sends the <em>first</em> answer to each request in the order of the
 * requests, and a later answer (the grant after a wait) belongs to the most recent lock request. A connection can
 * therefore hold many locks, but can have only one pending lock request. Heartbeats and queries get exactly one answer,
 * so they may be sent at any time.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class PendingAnswers {
    /** The connection is closed if the server sends more unsolicited answers than this between two requests. */
    static final int MAX_UNSOLICITED_ANSWERS = 16;

    /** Requests without a first answer, in the order in which they were sent and will be answered. */
    private final ArrayDeque<ConnectionRequest> unanswered = new ArrayDeque<>(2);

    private @Nullable ConnectionRequest latest;

    /** When the client began to wait for the next answer. Meaningful only while a request is unanswered. */
    private long dueSinceNanos;

    private int unsolicited;

    void add(ConnectionRequest request, long nowNanos) {
        if (unanswered.isEmpty()) {
            dueSinceNanos = nowNanos;
        }
        request.sentNanos = nowNanos;
        unanswered.add(request);
        unsolicited = 0;
    }

    /** Removes the request that gets its first answer. Returns null if the answer belongs to {@link #latest}. */
    @Nullable
    ConnectionRequest takeAnswered(FlomMessage.LockAnswer answer, long nowNanos) {
        // A later answer without an earlier lock request goes to the oldest request, which reports a protocol error.
        boolean isNext = answer.step() == FlomMessage.LockAnswer.FIRST || latest == null;
        ConnectionRequest answered = isNext ? unanswered.poll() : null;
        if (answered != null) {
            dueSinceNanos = nowNanos;
            latest = answered.isProbe ? latest : answered;
        }
        return answered;
    }

    /** Returns the lock request that has most recently received its first answer, or null. */
    @Nullable
    ConnectionRequest latest() {
        return latest;
    }

    /** Returns an unanswered request that was not sent before this moment, or null. */
    @Nullable
    ConnectionRequest sentSince(long momentNanos) {
        ConnectionRequest last = unanswered.peekLast();
        return last != null && last.sentNanos - momentNanos >= 0 ? last : null;
    }

    void onUnsolicited(String server) throws ConnectionEndedException {
        if (unsolicited++ == MAX_UNSOLICITED_ANSWERS) {
            throw new ConnectionEndedException(new ConnectionEnd(
                    LockLoss.Kind.PROTOCOL_ERROR,
                    ReturnCode.PROTOCOL_ERROR,
                    "server " + server + " sent more than " + MAX_UNSOLICITED_ANSWERS + " answers without a request"));
        }
    }

    boolean isEmpty() {
        return unanswered.isEmpty();
    }

    boolean isOverdue(long answerNanos, long nowNanos) {
        return !unanswered.isEmpty() && nowNanos - dueSinceNanos >= answerNanos;
    }

    /** Returns the requests that may still expect an answer. */
    List<ConnectionRequest> open() {
        List<ConnectionRequest> open = new ArrayList<>(unanswered);
        if (latest != null) {
            open.add(latest);
        }
        return open;
    }

    void forgetUnanswered() {
        unanswered.clear();
    }
}
