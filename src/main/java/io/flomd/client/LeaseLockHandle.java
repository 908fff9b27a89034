package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.LeaseLockMachine.Effect;
import io.flomd.client.LeaseLockMachine.Message;
import io.flomd.client.LeaseLockMachine.State;
import io.flomd.client.LeaseLockMachine.Verb;
import io.flomd.client.transport.AsyncThreads;
import io.flomd.client.transport.Times;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.FlomMessage.LockAnswer;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.LeaseRequestAttributes;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * One lock request of a lease, and the lock that results from it. The request has a number, so it can safely be sent
 * again to another server.
 *
 * <p>{@link LeaseLockMachine} makes the decisions. This class synchronizes access to it, builds the messages and
 * notifies the holder. All times are in {@link System#nanoTime()}. Thread-safe.
 */
final class LeaseLockHandle implements LockHandle {
    /** Added to the timeout that is sent to the server, so that the client times out first. */
    private static final long LATE_MILLIS = 1_000;

    /**
     * The lowest allowed value of {@code flom.server.max-message-bytes}. Every server accepts messages of this size,
     * but may close the connection after a longer one.
     */
    private static final int MAX_SAFE_BYTES = 1_023;
    /**
     * A request that is longer than {@link #MAX_SAFE_BYTES} fails after this many connections have closed without
     * answering it.
     */
    private static final int MAX_UNANSWERED_SENDS = 3;

    final long number;
    final LockRequest request;
    private final LeaseAcquisition acquisition;
    final ClientLease lease;

    /** Whether the server of the current connection has queued the request. */
    volatile boolean isInQueue;

    private final ClientSettings settings;

    @GuardedBy("this")
    private final LeaseLockMachine machine;

    /**
     * Completes with true if the server accepts the latest extension, and otherwise with false. Null if the lock was
     * never extended.
     */
    @GuardedBy("this")
    private @Nullable CompletableFuture<Boolean> extension;
    /**
     * Completes with true if the server accepts the latest downgrade, and otherwise with false. Null if the lock was
     * never downgraded.
     */
    @GuardedBy("this")
    private @Nullable CompletableFuture<Boolean> downgrade;
    /**
     * The exception for a maximum or keep time that the server refused, or null. It is saved here until it can be
     * thrown to the application.
     */
    @GuardedBy("this")
    private @Nullable FlomException refusedTime;

    /** The number of connections that closed after the request was sent and before it was answered. */
    @GuardedBy("this")
    private int unansweredSends;

    @GuardedBy("this")
    private boolean rollback;

    @GuardedBy("this")
    private @Nullable FlomException failure;

    @GuardedBy("this")
    private @Nullable HeldLock holder;

    @GuardedBy("this")
    private @Nullable LockLoss loss;

    LeaseLockHandle(ClientLease lease, long number, LeaseAcquisition acquisition) {
        this.lease = lease;
        this.number = number;
        this.request = acquisition.request;
        this.machine = new LeaseLockMachine(request);
        this.acquisition = acquisition;
        this.settings = acquisition.settings;
    }

    synchronized State state() {
        return machine.state();
    }

    synchronized boolean wasQueued() {
        return machine.wasQueued();
    }

    /** Returns the answer that queued, granted or refused the request, or null if there is none yet. */
    synchronized @Nullable LockAnswer answer() {
        return machine.answer();
    }

    /** Returns the next message, which the caller must send; null if there is none. */
    synchronized @Nullable FlomMessage nextMessage(long nowNanos) {
        Message message = machine.nextMessage(nowNanos);
        return message == null ? null : onWire(message);
    }

    @GuardedBy("this")
    private FlomMessage onWire(Message message) {
        if (message.verb() == Verb.RELEASE) {
            return new FlomMessage.Unlock(request.resource().bytesAsText(), rollback, number);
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
                acquisition.call.trace(),
                new LeaseRequestAttributes(null, null, number, limitMillis, message.holdMillis(), message.keepMillis()),
                acquisition.task,
                message.request().options(acquisition.call.startNanos()));
    }

    /**
     * Returns how long the server should keep the request queued if this client disappears. The result is 0, meaning no
     * limit, if the request has no timeout or the lease would expire first.
     */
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
        return machine.isUnansweredSince(momentNanos);
    }

    /**
     * Handles a disconnect. If the request seems too long for the server, this method fails it, because the server
     * would close each new connection of the lease on which the request is resent.
     */
    void onDisconnected() {
        synchronized (this) {
            isInQueue = false;
            unansweredSends += machine.onDisconnected() ? 1 : 0;
            State state = machine.state();
            acquisition.onOutage(state == State.QUEUED ? settings.reconnectTimeout() : settings.answerTimeout());
            Message message = unansweredSends < MAX_UNANSWERED_SENDS ? null : machine.peekMessage(System.nanoTime());
            int length = message == null ? 0 : MessageWriter.encode(onWire(message)).length;
            if (state != State.SENT || length <= MAX_SAFE_BYTES) {
                return;
            }
            machine.fail();
            failure = new FlomException(
                    ReturnCode.BUFFER_OVERFLOW,
                    "resource '" + request.resource() + "': " + unansweredSends + " connections closed before server "
                            + server() + " answered the request, which may be too long at " + length
                            + " bytes (flom.server.max-message-bytes)");
        }
        acquisition.onChange(this);
    }

    /** Fails the request if it has waited too long for a server. */
    void onNoServer(FlomException why, Duration searchTime) {
        synchronized (this) {
            if (acquisition.onOutage(searchTime) || !machine.fail()) {
                return;
            }
            failure = why;
        }
        acquisition.onChange(this);
    }

    void onAnswer(LockAnswer received, LeaseReplyAttributes attributes) {
        Set<Effect> effects;
        synchronized (this) {
            effects = machine.onAnswer(received, attributes);
            applyEffects(effects, received, attributes);
        }
        if (effects.contains(Effect.LOST)) {
            reportLoss();
        }
        if (effects.contains(Effect.SEND)) {
            lease.send(this);
        }
        acquisition.onChange(this);
    }

    /** Applies the effects of an answer that must happen atomically with the state change. */
    @GuardedBy("this")
    private void applyEffects(Set<Effect> effects, LockAnswer received, LeaseReplyAttributes attributes) {
        if (effects.contains(Effect.QUEUED)) {
            isInQueue = true;
            acquisition.onServed();
        }
        if (effects.contains(Effect.LOST)) {
            loss = lossOf(received, attributes);
        }
        if (effects.contains(Effect.TIME_REFUSED)) {
            refusedTime = new FlomException(
                    ReturnCode.INVALID_OPTION,
                    "resource '" + request.resource() + "': server " + server()
                            + " refused to extend or keep the lock: " + attributes.reason());
        }
        if (effects.contains(Effect.TIME_CONFIRMED) || effects.contains(Effect.TIME_REFUSED)) {
            complete(extension, effects.contains(Effect.TIME_CONFIRMED));
        }
        if (effects.contains(Effect.MODE_CONFIRMED) || effects.contains(Effect.MODE_REFUSED)) {
            complete(downgrade, effects.contains(Effect.MODE_CONFIRMED));
        }
    }

    private static void complete(@Nullable CompletableFuture<Boolean> result, boolean isAgreed) {
        if (result != null) {
            result.complete(isAgreed);
        }
    }

    private LockLoss lossOf(LockAnswer received, LeaseReplyAttributes attributes) {
        String name = received.compound() == null ? null : received.compound().name();
        return attributes.state().equals("expired")
                ? holdTimeExpired()
                : Losses.of(request, server(), attributes, name);
    }

    private LockLoss holdTimeExpired() {
        return Losses.endOfHoldTime(request);
    }

    /** Handles the loss of the lease: a held lock is lost, and a waiting request is repeated in a new lease. */
    void onLeaseLost(LockLoss why) {
        synchronized (this) {
            loss = machine.onLeaseLost() ? why : loss;
            if (machine.state() == State.FAILED && failure == null) {
                failure = new FlomException(
                        ReturnCode.CONNECTION_CLOSED,
                        "resource '" + request.resource() + "': the lock was lost before its keep time was confirmed: "
                                + why.detail());
            }
        }
        reportLoss();
        acquisition.onChange(this);
    }

    /** Expires the lock if its maximum hold time has passed. */
    void onTime(long nowNanos) {
        synchronized (this) {
            if (!machine.onTime(nowNanos)) {
                return;
            }
            loss = loss == null ? holdTimeExpired() : loss;
        }
        reportLoss();
        lease.defer(() -> lease.send(this));
    }

    /** Returns when the lock expires, or {@link Long#MAX_VALUE} if no expiry time is known. */
    synchronized long endNanos() {
        return machine.endNanos();
    }

    /** Discards the lock's expiry time. Returns whether the server must be asked for it again. */
    synchronized boolean forgetExpiry() {
        return machine.forgetExpiry();
    }

    /**
     * If the lock is lost, notifies the holder and then wakes the threads that wait for an extension or a downgrade.
     * The holder is notified first, so that those threads see the loss when they wake up.
     */
    private void reportLoss() {
        HeldLock lock;
        LockLoss known;
        synchronized (this) {
            lock = holder;
            known = loss;
        }
        if (lock == null || known == null) {
            return;
        }
        lock.onLoss(known);
        synchronized (this) {
            complete(extension, false);
            complete(downgrade, true);
        }
    }

    /** Returns why the request is in the state {@link State#FAILED}, or null if it is not. */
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
        return lease.awaitConfirmationSince(momentNanos, settings.tryTimeout()) && state() == State.HELD;
    }

    @Override
    public @Nullable Long stopByNanos() {
        return lease.stopByNanos();
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        // Check the expiry here too: after the process was suspended, the caller may run before the expiry thread.
        lease.loseIfUnconfirmed();
        onTime(System.nanoTime());
        LockLoss known;
        synchronized (this) {
            known = loss;
        }
        return known == null ? lease.loss() : known;
    }

    @Override
    public void watch(HeldLock lock) {
        synchronized (this) {
            holder = lock;
        }
        reportLoss();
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
            if (!machine.release()) {
                return;
            }
            rollback = withRollback;
            refused = refusedTime;
        }
        acquisition.onChange(this);
        lease.send(this);
        if (refused != null) {
            throw refused;
        }
    }

    @Override
    public boolean awaitRecorded(boolean commits) {
        // The wait is bounded, because the lease is lost if no server answers.
        acquisition.changes.awaitUninterruptibly(() -> isRecorded(commits) || state().isTerminal(), null);
        synchronized (this) {
            if (refusedTime != null) {
                throw refusedTime;
            }
        }
        return isRecorded(commits);
    }

    private synchronized boolean isRecorded(boolean commits) {
        return machine.isRecorded(commits);
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        if (request.holdMillis() == 0) {
            throw new IllegalStateException(
                    "the lock on resource '" + request.resource() + "' has no hold time to extend");
        }
        CompletableFuture<Boolean> answer;
        synchronized (this) {
            machine.extend(time, System.nanoTime());
            answer = extension == null || extension.isDone() ? new CompletableFuture<>() : extension;
            extension = answer;
        }
        lease.send(this);
        if (limit.isZero()) {
            return false;
        }
        boolean isAgreed = await(answer, limit, false);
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
            machine.keepFor(time, System.nanoTime());
        }
        lease.send(this);
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        CompletableFuture<Boolean> answer;
        synchronized (this) {
            machine.downgrade(names, mode);
            answer = downgrade == null || downgrade.isDone() ? new CompletableFuture<>() : downgrade;
            downgrade = answer;
        }
        lease.send(this);
        if (!limit.isZero() && !await(answer, limit, true)) {
            throw new FlomException(
                    ReturnCode.INVALID_OPTION,
                    "resource '" + request.resource() + "': server " + server() + " cannot downgrade the lock: mode "
                            + mode + " does not cover the requests under it, or the server runs an earlier release");
        }
    }

    /** Waits for the server's answer, ignoring interrupts. Returns {@code withoutAnswer} after the timeout. */
    private static boolean await(CompletableFuture<Boolean> answer, Duration limit, boolean withoutAnswer) {
        CompletableFuture<Boolean> result = answer.copy();
        Future<?> timer = AsyncThreads.runAfter(Times.nanos(limit), () -> result.complete(withoutAnswer));
        boolean isAgreed = result.join();
        timer.cancel(false);
        return isAgreed;
    }
}
