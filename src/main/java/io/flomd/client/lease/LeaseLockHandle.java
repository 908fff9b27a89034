package io.flomd.client.lease;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.connection.LockAcquirer.Grant;
import io.flomd.client.connection.LockHandle;
import io.flomd.client.connection.QueuePoller;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.OutageReports;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import io.flomd.client.lease.LeaseLockMachine.State;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.SleepDetector;
import io.flomd.client.transport.Times;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects one {@link LeaseRequest} to the application: it lets the caller wait for the decision, passes the holder's
 * calls to the session, and reports a loss. A waiting request needs no thread. Thread-safe.
 */
public final class LeaseLockHandle implements LockHandle {
    /** Guarded by the driver. */
    final LeaseRequest state;

    public final LeaseDriver driver;
    /** Completes with a supplier that returns the grant or throws, so that an exception has its caller's stack. */
    public final CompletableFuture<Supplier<Grant>> decision = new CompletableFuture<>();

    private final LockRequest request;
    private final Call call;
    private final ChangeSignal changes = new ChangeSignal();
    private final Runnable publish = this::publish;

    private volatile @Nullable HeldLock holder;
    // These copies of the state can be read outside an event.
    private volatile boolean isDecided;
    private volatile @Nullable LockLoss loss;
    private volatile boolean isRecorded;

    /**
     * Sends a request.
     *
     * @param reserved the number under which it was already sent over HTTP, or null
     */
    public LeaseLockHandle(
            LeaseDriver driver, LockRequest request, Call call, LeaseSession.@Nullable Reserved reserved) {
        ClientSettings settings = driver.settings;
        this.driver = driver;
        this.request = request;
        this.call = call;
        this.state = new LeaseRequest(
                request,
                call,
                call.taskOf(request, settings),
                call.patience(settings, request),
                settings,
                driver.ttl,
                this::onChange);
        driver.send(now -> {
            driver.requireTimer();
            driver.session.submit(state, reserved, now);
        });
    }

    private void onChange() {
        loss = state.loss;
        isRecorded = state.isRecorded() && state.refusedTime == null;
        isDecided = state.isDecided();
        driver.afterEvent(publish);
    }

    private void publish() {
        if (isDecided && !decision.isDone()) {
            decision.complete(this::outcome);
        }
        reportLoss();
        changes.announce();
    }

    private Grant outcome() {
        if (state.failure != null) {
            throw state.failure.get();
        }
        return new Grant(this, Objects.requireNonNull(state.grant));
    }

    /** Returns why a decided request has failed, or null if it was granted. */
    public @Nullable RuntimeException failure() {
        return state.failure == null ? null : state.failure.get();
    }

    /** Returns how long the server keeps the lock after the end of its hold time. */
    public long holdMarginMillis() {
        return HoldMargin.of(request, driver.ttl).millis();
    }

    private void reportLoss() {
        HeldLock lock = holder;
        LockLoss known = loss;
        if (lock != null && known != null) {
            Internals.onLoss(lock, known);
        }
    }

    public Grant await(ClientObserver observer) throws InterruptedException {
        Patience patience = state.patience;
        QueuePoller poller =
                new QueuePoller(request, observer, () -> driver.read(() -> state.machine.state() == State.QUEUED));
        OutageReports reports =
                new OutageReports(call, () -> driver.read(() -> patience.wasQueued() ? null : patience.outage()));
        try {
            while (!isDecided) {
                reports.deliver();
                Long nextPoll = observer.seesWaits() ? poller.poll(driver.connection(), null) : null;
                nextPoll = call.watchQueue(nextPoll);
                changes.await(() -> isDecided || reports.isDue(), nextPoll, call.interruptible());
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            drop();
            throw e;
        }
        return outcome();
    }

    @Override
    public String server() {
        return driver.read(() -> state.server);
    }

    @Override
    public boolean isTrusted(SleepDetector sleep) {
        driver.catchUp();
        BooleanSupplier isKnown = () -> loss != null || driver.read(() -> driver.session.isTrusted(System.nanoTime()));
        long endNanos = System.nanoTime() + Times.nanos(driver.settings.tryTimeout());
        return (isKnown.getAsBoolean() || driver.changes.awaitUninterruptibly(isKnown, endNanos))
                && driver.read(() -> state.machine.state() == State.HELD);
    }

    @Override
    public @Nullable Long stopByNanos() {
        return driver.read(() -> state.stopByNanos);
    }

    @Override
    public @Nullable LockLoss noticedLoss() {
        driver.run(now -> {});
        return loss;
    }

    @Override
    public void watch(HeldLock lock) {
        holder = lock;
        reportLoss();
    }

    @Override
    public void drop() {
        driver.run(now -> {
            state.refusedTime = null;
            state.release(true);
            driver.session.onChanged(state, now);
        });
    }

    @Override
    public void onWorkEnded() {
        driver.run(now -> {
            state.release(true);
            driver.session.onChanged(state, now);
        });
    }

    @Override
    public void release(boolean withRollback) {
        change(now -> {
            if (!state.release(withRollback)) {
                state.refusedTime = null;
            }
        });
        requireAcceptedTime();
    }

    private void requireAcceptedTime() {
        FlomException refused = isRecorded ? null : driver.read(() -> state.refusedTime);
        if (refused != null) {
            throw refused;
        }
    }

    @Override
    public boolean awaitRecorded() {
        if (isRecorded) {
            return true;
        }
        // The wait is bounded, because the lease is lost if no server answers.
        changes.awaitUninterruptibly(
                () -> driver.read(() -> state.isRecorded() || state.refusedTime != null || state.isFinished()), null);
        requireAcceptedTime();
        return driver.read(state::isRecorded);
    }

    @Override
    public boolean extend(Duration time, Duration limit) {
        if (request.holdMillis() == 0) {
            throw new IllegalStateException(
                    "the lock on resource '" + request.resource() + "' has no hold time to extend");
        }
        change(now -> {
            state.isTimeAccepted = null;
            state.machine.extend(time, now);
            state.resend();
        });
        if (limit.isZero()) {
            return false;
        }
        Boolean isAccepted = awaitAnswer(() -> state.isTimeAccepted, limit);
        try {
            requireAcceptedTime();
        } catch (FlomException refused) {
            change(now -> state.refusedTime = null);
            throw refused;
        }
        return isAccepted != null && isAccepted;
    }

    @Override
    public void keepFor(Duration time) {
        change(now -> {
            state.machine.keepFor(time, now);
            state.resend();
        });
    }

    @Override
    public void downgrade(Set<ResourceName> names, LockMode mode, Duration limit) {
        change(now -> {
            state.isModeAccepted = null;
            state.machine.downgrade(names, mode);
            state.resend();
        });
        Boolean isAccepted = limit.isZero() ? null : awaitAnswer(() -> state.isModeAccepted, limit);
        if (isAccepted != null && !isAccepted) {
            throw new FlomException(
                    ReturnCode.INVALID_OPTION,
                    "resource '" + request.resource() + "': server " + server() + " cannot downgrade the lock: mode "
                            + mode + " does not cover the requests under it, or you must " + Refusals.UPGRADE);
        }
    }

    private void change(LongConsumer change) {
        driver.send(now -> {
            change.accept(now);
            driver.session.onChanged(state, now);
        });
    }

    /** Waits for a server's answer, ignoring interrupts. Returns null after the timeout or a loss. */
    private @Nullable Boolean awaitAnswer(Supplier<@Nullable Boolean> answer, Duration limit) {
        changes.awaitUninterruptibly(
                () -> loss != null || driver.read(answer) != null, System.nanoTime() + Times.nanos(limit));
        reportLoss();
        return driver.read(answer);
    }
}
