package io.flomd.client;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One lock request of a lease, and the resulting lock. Its number identifies it, so that it can be sent again to
 * another server.
 *
 * <p>Times are those of {@link System#nanoTime()}. Thread-safe.
 */
final class LeaseLockHandle extends PendingRequest implements LockHandle {
    /** Extra time before the server ends a wait, so that the client ends it first. */
    private static final long LATE_MILLIS = 1_000;

    /** The least value of {@code flom.server.max-message-bytes}. A server ends the connection of a longer message. */
    private static final int MAX_SAFE_BYTES = 1_023;
    /** Number of connections that may end with a longer request unanswered. */
    private static final int MAX_LOST_SENDINGS = 3;

    final long number;
    final LockRequest request;
    private final LeaseAcquisition acquisition;
    private final ClientLease lease;
    private final ClientSettings settings;
    private final Queue<Sent> unanswered = new ArrayDeque<>(2);

    /** The request with the modes that the client wants now. */
    private LockRequest wanted;
    /** The request with the modes that a server has confirmed. */
    private LockRequest confirmed;
    /** Result of the latest downgrade; null if there was none. */
    private @Nullable CompletableFuture<Boolean> downgrade;

    /** Number of connections that ended before the first answer. */
    private int lostSendings;

    private boolean rollback;
    private @Nullable FlomException failure;
    /** End of the maximum hold time. */
    private long endNanos = Long.MAX_VALUE;
    /** Requested end of the lock; null if it was never extended. */
    private @Nullable Long wantedNanos;
    /** Result of the latest extension; null if there was none. */
    private @Nullable CompletableFuture<Boolean> agreement;
    /** Requested end of the minimum hold time; null if there is none, or a server has confirmed it. */
    private @Nullable Long keptUntilNanos;
    /** When the client last asked for a longer maximum or minimum hold time. */
    private long timeAskedNanos;
    /** Reason why the server has refused such a time; null if it has not. */
    private @Nullable FlomException refusedTime;

    private @Nullable HeldLock holder;
    private @Nullable LockLoss loss;

    /** A message without an answer. */
    private record Sent(long nanos, LockRequest request) {}

    LeaseLockHandle(ClientLease lease, long number, LeaseAcquisition acquisition) {
        this.lease = lease;
        this.number = number;
        this.request = acquisition.request;
        this.wanted = request;
        this.confirmed = request;
        this.acquisition = acquisition;
        this.settings = acquisition.settings;
    }

    /** Returns the next message, which the caller must send; null if there is none. */
    synchronized @Nullable FlomMessage nextMessage(long nowNanos) {
        FlomMessage message = message(nowNanos);
        if (message != null) {
            unanswered.add(new Sent(nowNanos, wanted));
        }
        return message;
    }

    private @Nullable FlomMessage message(long nowNanos) {
        long keepMillis = millisUntil(keptUntilNanos, nowNanos);
        return switch (state) {
            // The request names its minimum hold time, because a later message may not arrive before the job has run.
            case SENT, QUEUED ->
                lockRequest(request.mayWait(), limitMillis(nowNanos), request.holdMillis(), request.keepMillis());
            case HELD -> {
                boolean isExtended = wantedNanos != null && endNanos != Long.MAX_VALUE && endNanos - wantedNanos >= 0;
                long extensionMillis = isExtended ? 0 : millisUntil(wantedNanos, nowNanos);
                yield lockRequest(
                        false, 0, extensionMillis == 0 ? 0 : Math.max(extensionMillis, keepMillis), keepMillis);
            }
            case RELEASING ->
                // A server that does not know the minimum hold time would grant the lock to the next client.
                keepMillis > 0
                        ? lockRequest(false, 0, 0, keepMillis)
                        : new FlomMessage.Unlock(request.resource().bytesAsText(), rollback, number);
            case REFUSED, FAILED, DISCONNECTED, ENDED -> null;
        };
    }

    /** Returns 0 if the time is over, or there is none. */
    private static long millisUntil(@Nullable Long endNanos, long nowNanos) {
        return endNanos == null ? 0 : Times.millis(Duration.ofNanos(endNanos - nowNanos));
    }

    private FlomMessage.LockRequest lockRequest(boolean mayWait, long limitMillis, long holdMillis, long keepMillis) {
        return new FlomMessage.LockRequest(
                settings.peerId(),
                request.resource().bytesAsText(),
                wanted.mode().code(),
                mayWait,
                request.quantity(),
                request.mayCreate(),
                request.lifespanMillis(),
                settings.tokenWanted(),
                null,
                acquisition.call.trace(),
                new LeaseRequestAttributes(null, null, number, limitMillis, holdMillis, keepMillis),
                acquisition.task,
                wanted.options(acquisition.call.startNanos()));
    }

    /** Returns how long the server may queue the request if this client disappears; 0 if the lease ends earlier. */
    private long limitMillis(long nowNanos) {
        Long deadline = acquisition.deadlineNanos;
        if (deadline == null) {
            return 0;
        }
        Duration left = Duration.ofNanos(Math.max(0, deadline - nowNanos));
        Duration ttl = settings.lease();
        return ttl != null && left.compareTo(ttl) >= 0 ? 0 : LATE_MILLIS + Times.millis(left);
    }

    synchronized boolean isUnansweredSince(long momentNanos) {
        Sent oldest = unanswered.peek();
        return state == State.SENT && oldest != null && oldest.nanos - momentNanos < 0;
    }

    /** Fails a request that may be too long for the server, because it would end each connection of the lease. */
    void onDisconnected() {
        synchronized (this) {
            lostSendings += state == State.SENT && !unanswered.isEmpty() ? 1 : 0;
            unanswered.clear();
            acquisition.onOutage(state == State.QUEUED ? settings.reconnectTimeout() : settings.answerTimeout());
            FlomMessage message = lostSendings < MAX_LOST_SENDINGS ? null : message(System.nanoTime());
            int length = message == null ? 0 : MessageWriter.encode(message).length;
            if (state != State.SENT || length <= MAX_SAFE_BYTES) {
                return;
            }
            state = State.FAILED;
            failure = new FlomException(
                    ReturnCode.BUFFER_OVERFLOW,
                    "resource '" + request.resource() + "': " + lostSendings + " connections ended before server "
                            + server() + " answered the request, which may be too long with " + length
                            + " bytes (flom.server.max-message-bytes)");
        }
        acquisition.onChange(this);
    }

    /** Fails the request if it has waited too long for a server. */
    void onNoServer(FlomException why, Duration searchTime) {
        synchronized (this) {
            if (acquisition.onOutage(searchTime) || !state.isOpen()) {
                return;
            }
            state = State.FAILED;
            failure = why;
        }
        acquisition.onChange(this);
    }

    void onAnswer(LockAnswer received, LeaseReplyAttributes attributes) {
        boolean mustSend = false;
        LockLoss lost = null;
        State afterLoss = State.ENDED;
        synchronized (this) {
            boolean isReply = received.step() == LockAnswer.FIRST;
            Sent message = isReply ? unanswered.poll() : null;
            Long sent = message == null ? null : (Long) message.nanos;
            if (message != null && isHeld(attributes)) {
                onModeConfirmed(message.request);
            }
            boolean isConfirmed = sent != null && isHeld(attributes) && sent - timeAskedNanos >= 0;
            boolean isKept = isConfirmed && keptUntilNanos != null;
            if (isConfirmed) {
                keptUntilNanos = null;
                agree(true);
            }
            boolean hasTime = state == State.HELD || (state == State.RELEASING && keptUntilNanos != null);
            if (hasTime && attributes.state().equals(LeaseReplyAttributes.BAD_VALUE)) {
                onTimeRefused(attributes);
                mustSend = state == State.RELEASING;
            } else if (message != null && isModeRefused(message, attributes)) {
                onModeRefused();
                mustSend = true;
            } else if (state == State.RELEASING) {
                // An answer to an earlier message may show that the lock still has to be released.
                boolean wasKeeping = isReply && keptUntilNanos != null && outlivesLoss(attributes);
                keptUntilNanos = wasKeeping ? null : keptUntilNanos;
                boolean isOver = isReply
                        && !isWaiting(attributes)
                        && !isHeld(attributes)
                        && !(outlivesLoss(attributes) && (wasKeeping || !unanswered.isEmpty()));
                state = isOver ? State.ENDED : state;
                mustSend = isKept || wasKeeping;
            } else if (isHeld(attributes)) {
                // Only a reply tells how long the lock has been held, and so when it ends.
                mustSend = sent == null && request.holdMillis() > 0;
                if (!mustSend) {
                    onHeld(received, attributes, sent);
                }
            } else if (isWaiting(attributes)) {
                state = State.QUEUED;
                wasQueued = true;
                acquisition.onServed();
                answer = received;
            } else if (state == State.HELD) {
                lost = lossOf(received, attributes);
                afterLoss = outlivesLoss(attributes) ? State.HELD : State.ENDED;
            } else if (state.isOpen() && outlivesLoss(attributes) && !isReply && !unanswered.isEmpty()) {
                // Only the reply that follows tells a refusal from the loss of a granted lock, which needs a release.
                return;
            } else if (state.isOpen() && outlivesLoss(attributes) && received.rc() != ReturnCode.LOCK_BUSY.code()) {
                // The request was granted and has lost a lock before this client learnt of either.
                answer = received;
                state = State.RELEASING;
                mustSend = true;
            } else if (state.isOpen()) {
                answer = received;
                state = attributes.state().equals(LeaseReplyAttributes.RETIRED) ? State.DISCONNECTED : State.REFUSED;
            }
        }
        if (lost != null) {
            lose(lost, afterLoss);
        } else if (mustSend) {
            lease.send(this);
        }
        acquisition.onChange(this);
    }

    /** Whether the server keeps the other locks of the request, or its parent, until the client releases it. */
    private boolean outlivesLoss(LeaseReplyAttributes attributes) {
        return request.isCompound()
                && (attributes.state().equals(LeaseReplyAttributes.REVOKED)
                        || attributes.state().equals(LeaseReplyAttributes.PARENT_ENDED));
    }

    /** A server that does not downgrade the lock takes the message for another request with the same number. */
    @SuppressWarnings("ReferenceEquality") // each downgrade makes a new request
    private boolean isModeRefused(Sent message, LeaseReplyAttributes attributes) {
        return message.request != confirmed && attributes.state().equals("other-request");
    }

    @SuppressWarnings("ReferenceEquality")
    private void onModeConfirmed(LockRequest sent) {
        confirmed = sent;
        if (downgrade != null && sent == wanted) {
            downgrade.complete(true);
        }
    }

    private void onModeRefused() {
        wanted = confirmed;
        if (downgrade != null) {
            downgrade.complete(false);
        }
    }

    private void agree(boolean isAgreed) {
        if (agreement != null) {
            agreement.complete(isAgreed);
        }
    }

    /** Forgets the refused times. The server would refuse them again, and never receive the release. */
    private void onTimeRefused(LeaseReplyAttributes attributes) {
        wantedNanos = null;
        keptUntilNanos = null;
        refusedTime = new FlomException(
                ReturnCode.INVALID_OPTION,
                "resource '" + request.resource() + "': server " + server() + " refused to extend or keep the lock: "
                        + attributes.reason());
        agree(false);
    }

    private void onHeld(LockAnswer received, LeaseReplyAttributes attributes, @Nullable Long sent) {
        if (sent != null && attributes.leftMillis() > 0) {
            long end = sent + Times.nanosOfMillis(attributes.leftMillis());
            endNanos = endNanos == Long.MAX_VALUE ? end : Math.max(endNanos, end);
        }
        if (state.isOpen()) {
            state = State.HELD;
            answer = received;
        }
    }

    private static boolean isHeld(LeaseReplyAttributes attributes) {
        return attributes.state().equals("held");
    }

    private static boolean isWaiting(LeaseReplyAttributes attributes) {
        return attributes.state().equals("waiting");
    }

    private LockLoss lossOf(LockAnswer received, LeaseReplyAttributes attributes) {
        String name = received.compound() == null ? null : received.compound().name();
        return attributes.state().equals("expired") ? timeOver() : Losses.of(request, server(), attributes, name);
    }

    private LockLoss timeOver() {
        return new LockLoss(
                LockLoss.Kind.CLOSED_BY_SERVER,
                "it was held for the " + request.holdMillis() + " ms that it was asked for");
    }

    /** Ends the lock, or repeats a waiting request in another lease. */
    void onLeaseOver(LockLoss why) {
        if (state() == State.HELD) {
            lose(why, State.ENDED);
        }
        synchronized (this) {
            if (!state.isLast()) {
                state = state.isOpen() ? State.DISCONNECTED : State.ENDED;
            }
        }
        acquisition.onChange(this);
    }

    /**
     * Ends the lock if its time is over. Also releases it, because a server may have extended it and not replied yet.
     */
    void onTime(long nowNanos) {
        if (isOver(nowNanos)) {
            lose(timeOver(), State.RELEASING);
            lease.defer(() -> lease.send(this));
        }
    }

    private synchronized boolean isOver(long nowNanos) {
        return state == State.HELD && endNanos != Long.MAX_VALUE && nowNanos - endNanos >= 0;
    }

    synchronized long endNanos() {
        return state == State.HELD ? endNanos : Long.MAX_VALUE;
    }

    /** Forgets when the lock ends; returns false if it has no maximum hold time. */
    synchronized boolean forgetEnd() {
        endNanos = Long.MAX_VALUE;
        return state == State.HELD && request.holdMillis() > 0;
    }

    private void lose(LockLoss why, State next) {
        HeldLock lock;
        synchronized (this) {
            loss = loss == null ? why : loss;
            lock = holder;
        }
        if (lock != null) {
            // Notify the holder first, so that the reason is known when the state changes.
            lock.onLoss(why);
        }
        synchronized (this) {
            // A listener may have released a lock that outlives its loss.
            state = next == State.HELD ? state : next;
            agree(false);
            if (downgrade != null) {
                downgrade.complete(true);
            }
        }
    }

    /** Returns null if a server has accepted the request, or the lease has ended. */
    synchronized @Nullable FlomException failure() {
        return failure;
    }

    @Override
    public String server() {
        return lease.server();
    }

    @Override
    public boolean isConfirmedSince(long momentNanos) {
        onTime(System.nanoTime());
        return lease.awaitConfirmationSince(momentNanos, settings.tryTimeout()) && isHeld();
    }

    private synchronized boolean isHeld() {
        return state == State.HELD && loss == null;
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        return lease.loss();
    }

    @Override
    public void watch(HeldLock lock) {
        LockLoss known;
        synchronized (this) {
            holder = lock;
            known = loss;
        }
        if (known != null) {
            lock.onLoss(known);
        }
    }

    @Override
    public void drop() {
        synchronized (this) {
            refusedTime = null;
        }
        release(true);
    }

    @Override
    public void release(boolean withRollback) {
        FlomException refused;
        synchronized (this) {
            if (state == State.RELEASING || state.isLast()) {
                return;
            }
            rollback = withRollback;
            state = State.RELEASING;
            refused = refusedTime;
        }
        acquisition.onChange(this);
        lease.send(this);
        if (refused != null) {
            throw refused;
        }
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        if (request.holdMillis() == 0) {
            throw new IllegalStateException("the lock on resource '" + request.resource()
                    + "' does not end by itself: there is nothing to extend");
        }
        CompletableFuture<Boolean> answer;
        synchronized (this) {
            wantedNanos = later(wantedNanos, time);
            answer = agreement == null || agreement.isDone() ? new CompletableFuture<>() : agreement;
            agreement = answer;
        }
        lease.send(this);
        if (limit.isZero()) {
            return false;
        }
        boolean isAgreed = answer.copy()
                .completeOnTimeout(false, Times.nanos(limit), TimeUnit.NANOSECONDS)
                .join();
        FlomException refused;
        synchronized (this) {
            refused = refusedTime;
            refusedTime = null;
        }
        if (refused != null) {
            throw refused;
        }
        return isAgreed;
    }

    @Override
    public void keepFor(Duration time) {
        synchronized (this) {
            keptUntilNanos = later(keptUntilNanos, time);
        }
        lease.send(this);
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        CompletableFuture<Boolean> answer;
        synchronized (this) {
            wanted = wanted.withMode(names, mode);
            answer = downgrade == null || downgrade.isDone() ? new CompletableFuture<>() : downgrade;
            downgrade = answer;
        }
        lease.send(this);
        if (!limit.isZero()
                && !answer.copy()
                        .completeOnTimeout(true, Times.nanos(limit), TimeUnit.NANOSECONDS)
                        .join()) {
            throw new FlomException(
                    ReturnCode.INVALID_OPTION,
                    "resource '" + request.resource() + "': server " + server() + " does not downgrade the lock: mode "
                            + mode + " does not cover the requests under it, or the server is of an earlier release");
        }
    }

    /** Returns the end of this time from now, or the known end if that is later. */
    private long later(@Nullable Long knownNanos, Duration time) {
        timeAskedNanos = System.nanoTime();
        long endOfTime = timeAskedNanos + Times.nanos(time);
        return knownNanos == null ? endOfTime : Math.max(endOfTime, knownNanos);
    }
}
