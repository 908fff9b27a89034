package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.connection.Acquisition;
import io.flomd.client.connection.LockHandle;
import io.flomd.client.connection.Losses;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Failover.Round;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import io.flomd.client.lease.LeaseLockMachine.Effect;
import io.flomd.client.lease.LeaseLockMachine.Message;
import io.flomd.client.lease.LeaseLockMachine.State;
import io.flomd.client.lease.LeaseLockMachine.Verb;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that acquires a lock through a {@link LeaseSession}, and the lock that results from it. Its
 * {@link LeaseLockMachine} interprets the answers, and its {@link Patience} limits the wait. If the lease is lost or
 * the server drains or withdraws the request before the grant, the request starts again with a new number.
 *
 * <p>The class has no clock, threads or sockets. Not thread-safe.
 */
final class LeaseRequest {
    /** Added to the timeout that is sent to the server, so that the client times out first. */
    private static final long LATE_MILLIS = 1_000;

    /** A request that may be too long fails after this many connections have closed without answering it. */
    private static final int MAX_UNANSWERED_SENDS = 3;

    final LockRequest request;
    final Patience patience;
    /** Is called after each change. It must neither block nor call the session. */
    final Runnable listener;

    private final Call call;
    private final @Nullable String task;
    private final ClientSettings settings;
    private final Duration ttl;

    LeaseLockMachine machine;
    /** The number in the lease. Numbers are never reused, not even in another lease. */
    long number;
    /** The moment under which the session has scheduled {@link #onTime}. */
    long scheduledNanos = Times.NEVER;
    /** Whether a server may know the request under its current number. */
    boolean wasSent;
    /** Whether the application has released the lock, even a lost one. */
    boolean hasWorkEnded;

    String server = "";
    /** The answer with which the caller gets the lock. */
    @Nullable
    LockAnswer grant;
    /** Creates the exception of the call on the caller's thread. */
    @Nullable
    Supplier<RuntimeException> failure;

    @Nullable
    LockLoss loss;
    /** See {@link LockHandle#stopByNanos}. */
    @Nullable
    Long stopByNanos;
    /** Whether a server has accepted the latest hold time or keep time; null until one answers. */
    @Nullable
    Boolean isTimeAccepted;
    /** Whether a server has accepted the latest downgrade; null until one answers. */
    @Nullable
    Boolean isModeAccepted;
    /** The refusal of a hold time or keep time, until it is thrown to the application. */
    @Nullable
    FlomException refusedTime;

    private boolean hasNews;
    private boolean rollback;
    private boolean commits;
    private int unansweredSends;
    private int restarts;
    private long restartNanos = Times.NEVER;

    LeaseRequest(
            LockRequest request,
            Call call,
            @Nullable String task,
            Patience patience,
            ClientSettings settings,
            Duration ttl,
            Runnable listener) {
        this.request = request;
        this.call = call;
        this.task = task;
        this.patience = patience;
        this.settings = settings;
        this.ttl = ttl;
        this.listener = listener;
        this.machine = new LeaseLockMachine(request, HoldMargin.of(request, ttl));
    }

    boolean isDecided() {
        return grant != null || failure != null;
    }

    /** Whether the session can forget the request. */
    boolean isFinished() {
        return isDecided() && machine.state().isTerminal();
    }

    /** Whether the call can time out. That ends when the grant arrives, because its keep time may have started. */
    private boolean isWaiting() {
        return !isDecided() && machine.state() != State.ACCEPTING;
    }

    long dueNanos() {
        return isWaiting() ? Times.earlier(patience.endNanos(), restartNanos) : machine.endNanos();
    }

    /** Makes the next call of {@link #takeMessage} return the desired state of the request. */
    void resend() {
        hasNews = true;
    }

    /** Returns the message that the caller must send, or null if there is none. */
    @Nullable
    FlomMessage takeMessage(long nowNanos) {
        Message message = hasNews ? machine.nextMessage(nowNanos) : null;
        hasNews = false;
        wasSent |= message != null;
        return message == null ? null : onWire(message);
    }

    void onAnswer(LockAnswer answer, LeaseReplyAttributes attributes, long nowNanos) {
        if (answer.step() == LockAnswer.LATER && machine.awaitsReply()) {
            // The reply will say the same. On a new connection, only the reply has the fencing token.
            return;
        }
        for (Effect effect : machine.onAnswer(answer, attributes)) {
            switch (effect) {
                case SEND -> resend();
                case QUEUED -> patience.onQueued(nowNanos);
                case LOST -> loss = lossOf(answer, attributes);
                case TIME_CONFIRMED -> isTimeAccepted = true;
                case TIME_REFUSED -> onTimeRefused(attributes);
                case MODE_CONFIRMED -> isModeAccepted = true;
                case MODE_REFUSED -> isModeAccepted = false;
            }
        }
        if (isDecided()) {
            return;
        }
        String from = server;
        switch (machine.state()) {
            case SENT, QUEUED, ACCEPTING -> {}
            case HELD, LOST -> grant = answer;
            case REFUSED -> failure = () -> Refusals.of(request, from, answer);
            case DISCONNECTED ->
                restartLater(
                        attributes.state().equals(LeaseReplyAttributes.RETIRED)
                                ? Refusals.shuttingDown(from)
                                : Refusals.withdrawn(from),
                        nowNanos);
            case KEEPING, RELEASING, FAILED, ENDED ->
                // The keep time was refused, or a lock was revoked before the grant arrived.
                failure = () -> answer.rc() == ReturnCode.INVALID_OPTION.code()
                        ? Refusals.of(request, from, answer)
                        : new LockLostException(request.resource().text(), Losses.of(request, from, attributes, null));
        }
    }

    private void onTimeRefused(LeaseReplyAttributes attributes) {
        isTimeAccepted = false;
        refusedTime = new FlomException(
                ReturnCode.INVALID_OPTION,
                subject() + "server " + server + " refused to extend or keep the lock: " + attributes.reason());
    }

    private LockLoss lossOf(LockAnswer answer, LeaseReplyAttributes attributes) {
        String name = answer.compound() == null ? null : answer.compound().name();
        return attributes.state().equals("expired")
                ? Losses.endOfHoldTime(request)
                : Losses.of(request, server, attributes, name);
    }

    /** Handles the end of the connection. A request that is too long would end each new one as well, so it fails. */
    void onDetached(FlomException why, long nowNanos) {
        if (isWaiting()) {
            patience.onQueueLost(why, nowNanos);
        }
        if (!machine.onDisconnected()) {
            return;
        }
        patience.onUnanswered();
        unansweredSends += FailureKind.of(why) == FailureKind.SILENT ? 0 : 1;
        Message message = unansweredSends < MAX_UNANSWERED_SENDS ? null : machine.peekMessage(nowNanos);
        int length = message == null ? 0 : MessageWriter.encode(onWire(message)).length;
        if (length > Acquisition.MAX_SAFE_BYTES) {
            machine.fail();
            fail(
                    ReturnCode.BUFFER_OVERFLOW,
                    unansweredSends + " connections closed before server " + server
                            + " answered the request, which may be too long at " + length
                            + " bytes (flom.server.max-message-bytes)");
        }
    }

    void onRound(Round round, long nowNanos) {
        if (isWaiting() && patience.onRound(round, nowNanos) < 0) {
            giveUp(nowNanos);
        }
    }

    /**
     * Handles the loss of the lease.
     *
     * @param lingers whether the lost lease stays on the servers while its holders stop
     */
    void onLeaseLost(LockLoss why, boolean lingers, long nowNanos) {
        State before = machine.state();
        loss = machine.onLeaseLost() ? why : loss;
        if (isDecided() || before == State.DISCONNECTED) {
            return;
        } else if (before == State.ACCEPTING) {
            fail(ReturnCode.CONNECTION_CLOSED, "the lock was lost before its keep time was confirmed: " + why.detail());
        } else if (lingers && wasSent && !request.mayWait()) {
            // The lost lease may have been granted the lock, so a new one could find it busy although no job runs.
            fail(ReturnCode.NETWORK_TIMEOUT, why.detail());
        } else {
            patience.onUnanswered();
            restartLater(
                    why.kind() == LockLoss.Kind.CONNECTION_BROKEN
                            ? Objects.requireNonNullElse(patience.outage(), Refusals.silence(server))
                            : new ServerUnavailableException(why.detail(), null),
                    nowNanos);
        }
    }

    private void restartLater(FlomException why, long nowNanos) {
        patience.onQueueLost(why, nowNanos);
        long pause = patience.onRound(new Round(why, false, Failover.pauseNanos(restarts++)), nowNanos);
        if (pause < 0) {
            giveUp(nowNanos);
        } else {
            restartNanos = nowNanos + pause;
        }
    }

    /** Handles the moment {@link #dueNanos}. Returns whether the request starts again and needs a new number. */
    boolean onTime(long nowNanos) {
        if (!isWaiting()) {
            if (machine.onTime(nowNanos)) {
                loss = loss == null ? Losses.endOfHoldTime(request) : loss;
                hasNews |= machine.state().isReleasing();
            }
        } else if (Times.hasPassed(patience.endNanos(), nowNanos)) {
            giveUp(nowNanos);
        } else {
            restartNanos = Times.NEVER;
            machine = new LeaseLockMachine(request, HoldMargin.of(request, ttl));
            wasSent = false;
            return true;
        }
        return false;
    }

    private void giveUp(long nowNanos) {
        LockAnswer queued = patience.isQueued() && patience.outage() == null ? machine.answer() : null;
        String at = server;
        failure = () -> queued == null ? patience.failure(nowNanos) : Refusals.timeout(request, at, queued);
        release(true);
    }

    private void fail(ReturnCode code, String message) {
        failure = () -> new FlomException(code, subject() + message);
    }

    /** Releases the lock or withdraws the request. Returns false if that has already happened. */
    boolean release(boolean withRollback) {
        hasWorkEnded = true;
        commits |= Internals.commitsOnRelease(request, withRollback);
        if (!isDecided()) {
            failure = Refusals::clientClosed;
        }
        if (!wasSent) {
            return machine.fail();
        } else if (!machine.release()) {
            return false;
        }
        rollback = withRollback;
        resend();
        return true;
    }

    /** Whether the holder has nothing to wait for, so that a server may store the release in the background. */
    boolean isRecorded() {
        return machine.isRecorded(commits);
    }

    private String subject() {
        return "resource '" + request.resource() + "': ";
    }

    private FlomMessage onWire(Message message) {
        if (message.verb() == Verb.RELEASE) {
            return new FlomMessage.Unlock(request.resource().bytesAsText(), rollback, number, isRecorded());
        }
        boolean acquires = message.verb() == Verb.ACQUIRE;
        long limitMillis = acquires ? limitMillis(message.nanos()) : 0;
        return new FlomMessage.LockRequest(
                settings.peerId(),
                request.resource().bytesAsText(),
                message.request().mode().code(),
                acquires && request.mayWait(),
                request.quantity(),
                request.mayCreate(),
                request.lifespanMillis(),
                settings.tokenWanted(),
                null,
                call.trace(),
                new LeaseRequestAttributes(null, null, number, limitMillis, message.holdMillis(), message.keepMillis()),
                task,
                Internals.options(message.request(), message.nanos() - call.startNanos()));
    }

    /**
     * Returns how long the server should keep the request queued if this client disappears. The result is 0, meaning no
     * limit, if the request has no timeout or the lease would expire first.
     */
    private long limitMillis(long nowNanos) {
        if (patience.deadlineNanos == Times.NEVER) {
            return 0;
        }
        Duration left = Duration.ofNanos(Math.max(0, patience.deadlineNanos - nowNanos));
        return left.compareTo(ttl) >= 0 ? 0 : LATE_MILLIS + Times.millis(left);
    }
}
