package io.flomd.client.connection;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockRequest;
import io.flomd.client.connection.ConnectionRequest.State;
import io.flomd.client.failover.Refusals;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock on one connection: sends the request and waits until it is granted or refused.
 *
 * <p>The attempt waits for the server's first answer even after the request's timeout has expired. A free lock is
 * therefore granted even if the timeout is very short.
 */
public record Acquisition(
        Connection connection,
        LockRequest request,
        ClientSettings settings,
        ServerCalls.Attempts attempts,
        ClientObserver observer) {
    /** How long to wait, after a failed send, for the reader thread to find out why the connection closed. */
    private static final Duration END_LIMIT = Duration.ofSeconds(1);

    /** Every server accepts messages of this size, but may close the connection after a longer one. */
    public static final int MAX_SAFE_BYTES = 1_023;

    /** Size in bytes of the longest request that the original FLoM server accepts. */
    static final int ORIGINAL_MAX_REQUEST_BYTES = 511;

    /**
     * Sends the request and returns the server's grant.
     *
     * @throws NoAnswerException if the server does not answer in time
     */
    LockAnswer run() throws InterruptedException, ConnectionEndedException, NoAnswerException {
        ConnectionRequest pending = sendAndAwaitFirstAnswer();
        if (!awaitDecision(pending)) {
            throw Refusals.timeout(request, connection.server(), Objects.requireNonNull(pending.answer()));
        }
        pending.requireConnection();
        LockAnswer last = Objects.requireNonNull(pending.answer());
        if (pending.state() != State.HELD) {
            throw refusal(pending, last);
        }
        return last;
    }

    private ConnectionRequest sendAndAwaitFirstAnswer()
            throws InterruptedException, ConnectionEndedException, NoAnswerException {
        long sentNanos = System.nanoTime();
        if (attempts.patience.outage() != null && !connection.hasAnswered() && mayBeTooLong()) {
            // Only a server that has answered something shows whether the request itself ends its connections.
            requireFlomd();
        }
        ConnectionRequest pending = ask(message());
        long limitNanos = attempts.answerNanos(connection);
        long overdueNanos = Times.nanos(settings.nodeTimeout());
        if (overdueNanos < limitNanos
                && !pending.awaitEndOf(State.SENT, sentNanos + overdueNanos, attempts.call.interruptible())) {
            attempts.onOverdue(connection);
        }
        if (!pending.awaitEndOf(State.SENT, sentNanos + limitNanos, attempts.call.interruptible())) {
            throw new NoAnswerException();
        }
        LockAnswer first = pending.first();
        if (first != null) {
            PeerIdCheck.verify(settings, connection, first.peerId());
        }
        if (pending.wasQueued()) {
            attempts.patience.onQueued(System.nanoTime());
            attempts.onAnswer(connection);
        }
        return pending;
    }

    /** Returns the exception for a request that was refused, or whose answers violate the protocol. */
    private FlomException refusal(ConnectionRequest pending, LockAnswer last) {
        if (pending.wasQueued() && last.step() == LockAnswer.FIRST) {
            return new FlomException(
                    ReturnCode.INTERNAL_ERROR,
                    "resource '" + request.resource() + "': server " + connection.server()
                            + " answered the request twice");
        }
        boolean isInOrder = pending.wasQueued() || last.step() == LockAnswer.FIRST;
        return isInOrder
                ? Refusals.of(request, connection.server(), last)
                : Refusals.protocolError(request, connection.server(), last);
    }

    /**
     * Checks that the server is flomd. This must be done before a long request is sent, because the original FLoM
     * server exits when it reads an oversized message.
     */
    private void requireFlomd() throws ConnectionEndedException, NoAnswerException {
        ConnectionRequest question = ask(LeaseRpc.probe(settings));
        question.awaitAnswer(settings.nodeTimeout());
        question.requireConnection();
        LockAnswer answer = question.answer();
        if (answer == null) {
            throw new NoAnswerException();
        } else if (!connection.isFlomd()) {
            throw Refusals.of(request, connection.server(), answer);
        }
    }

    /** Waits until the queued request is granted or refused. Returns false if the request times out first. */
    private boolean awaitDecision(ConnectionRequest pending) throws InterruptedException {
        QueuePoller poller = new QueuePoller(request, observer, () -> pending.state() == State.QUEUED);
        Long deadline = Internals.deadlineNanos(request, attempts.call.startNanos());
        while (true) {
            Long next = poller.poll(connection, deadline);
            if (pending.awaitEndOf(State.QUEUED, next, attempts.call.interruptible())) {
                return true;
            } else if (next == null || next.equals(deadline)) {
                return false;
            }
        }
    }

    private ConnectionRequest ask(FlomMessage.LockRequest message) throws ConnectionEndedException {
        try {
            return connection.ask(message);
        } catch (FlomException e) {
            // The reader thread may find a better explanation, such as a TLS alert that rejects this client.
            connection.awaitEnd(END_LIMIT);
            ConnectionEnd end = connection.end();
            if (end != null) {
                throw new ConnectionEndedException(end);
            }
            throw e;
        }
    }

    /**
     * Builds the lock request. Until the server is known to be flomd, optional attributes are dropped as needed to stay
     * within the size limit of the original FLoM server.
     */
    private FlomMessage.LockRequest message() throws ConnectionEndedException, NoAnswerException {
        String trace = attempts.call.trace();
        String task = attempts.call.taskOf(request, settings);
        if (connection.isFlomd()) {
            return message(null, trace, task);
        }
        FlomMessage.LockRequest whole = message(settings.process(), trace, task);
        if (!fits(whole) && Internals.hasOptions(request)) {
            requireFlomd();
            return whole;
        }
        FlomMessage.LockRequest longest = fits(whole) ? whole : message(settings.process(), trace, null);
        if (fits(longest)) {
            return longest;
        }
        FlomMessage.LockRequest traced = message(null, trace, null);
        return fits(traced) ? traced : message(null, null, null);
    }

    /** Whether a server may close the connection because of the size of the request. */
    boolean mayBeTooLong() {
        return MessageWriter.encode(message(null, null, null)).length > MAX_SAFE_BYTES;
    }

    public static boolean fits(FlomMessage.LockRequest message) {
        return MessageWriter.encode(message).length <= ORIGINAL_MAX_REQUEST_BYTES;
    }

    /** Builds the lock request with the given optional attributes; those that are null are omitted. */
    private FlomMessage.LockRequest message(
            @Nullable String process, @Nullable String traceparent, @Nullable String task) {
        return new FlomMessage.LockRequest(
                settings.peerId(),
                request.resource().bytesAsText(),
                request.mode().code(),
                request.mayWait(),
                request.quantity(),
                request.mayCreate(),
                request.lifespanMillis(),
                settings.tokenWanted(),
                process,
                traceparent,
                null,
                task,
                Internals.options(request, System.nanoTime() - attempts.call.startNanos()));
    }
}
