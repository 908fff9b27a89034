package io.flomd.client.lease;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.connection.Connection;
import io.flomd.client.connection.LockHandle;
import io.flomd.client.connection.ServerCalls;
import io.flomd.client.failover.Call;
import io.flomd.client.failover.Failover;
import io.flomd.client.failover.OutageReports;
import io.flomd.client.failover.Patience;
import io.flomd.client.transport.ChangeSignal;
import io.flomd.client.transport.DaemonThread;
import io.flomd.client.transport.RunAll;
import io.flomd.client.transport.SleepDetector;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link LeaseSession} with real threads, sockets and time. It makes no decisions.
 *
 * <p>Each event runs under one lock, on the thread that has it. Whatever may block or call the application runs after
 * that lock is released. A timer thread exists while the session is not at rest. It never writes to a socket, so no
 * server can delay the report of a loss. Thread-safe.
 */
public final class LeaseDriver implements LeaseSession.Environment {
    /** How often the timer checks whether this host has slept. */
    private static final long CHECK_NANOS = 1_000_000_000;

    final ClientSettings settings;
    final Duration ttl;
    /** Use only within an event. */
    public final LeaseSession session;
    /** Announces each event that concerns the lease rather than one request. */
    final ChangeSignal changes = new ChangeSignal();

    private final ServerCalls calls;
    private final SleepDetector sleep;
    private final AtomicBoolean isFirstClose = new AtomicBoolean(true);

    // The following fields, and the session, are guarded by this lock.
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition timerChanged = lock.newCondition();
    private final List<Runnable> afterEvent = new ArrayList<>();
    private boolean hasTimer;
    private long timerNanos;
    private long wakeNanos;
    private boolean mayWrite;
    private @Nullable Runnable write;

    /** The connection on which the final message was confirmed. */
    volatile @Nullable Connection finished;
    /** Until when {@link #awaitClose} waits for the server to close that connection. */
    private volatile long closeByNanos;

    public LeaseDriver(ServerCalls calls, Duration ttl, SleepDetector sleep) {
        this.ttl = ttl;
        this.settings = calls.settings;
        this.calls = calls;
        this.sleep = sleep;
        this.wakeNanos = sleep.lastWakeNanos();
        this.session = new LeaseSession(settings, ttl, calls.failover, this);
    }

    @Override
    public String newSecret() {
        return UUID.randomUUID().toString();
    }

    @Override
    public LeaseLink connect(Failover.Attempt attempt) {
        LeaseConnection link = new LeaseConnection(this, calls.connector, attempt);
        afterEvent(link::start);
        return link;
    }

    /** Runs an event without blocking. The event receives the current time. */
    public void run(LongConsumer event) {
        run(false, event);
    }

    private void run(boolean writes, LongConsumer event) {
        List<Runnable> actions = List.of();
        lock.lock();
        try {
            mayWrite = writes;
            long now = System.nanoTime();
            session.onTime(now);
            event.accept(now);
            session.onTime(now);
            if (!session.isAtRest()) {
                requireTimer();
            }
        } finally {
            if (session.isAtRest() || Times.hasPassed(session.dueNanos(), timerNanos - 1)) {
                timerChanged.signal();
            }
            if (write != null) {
                // A write can block, so it comes after all reports.
                afterEvent.add(write);
                write = null;
            }
            if (!afterEvent.isEmpty()) {
                actions = List.copyOf(afterEvent);
                afterEvent.clear();
            }
            lock.unlock();
            RunAll.run(actions);
        }
    }

    /** Runs an event, and writes its messages on this thread. That saves a handoff, and slows a caller that floods. */
    void send(LongConsumer event) {
        run(true, event);
    }

    /** Runs an event that concerns the lease itself, and wakes the threads that wait for one. */
    public void announce(LongConsumer event) {
        try {
            run(event);
        } finally {
            changes.announce();
        }
        try {
            calls.reportAvailability();
            calls.reportWait(read(() -> session.describeWait(System.nanoTime())));
        } catch (RuntimeException ofObserver) {
            // The thread must go on, because it keeps the lease alive.
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, ofObserver);
        }
    }

    /** Reads the state of the session or of its requests. */
    public <T extends @Nullable Object> T read(Supplier<T> query) {
        lock.lock();
        try {
            return query.get();
        } finally {
            lock.unlock();
        }
    }

    /** Lets the session catch up with both clocks. After a suspension, the caller may run before the timer does. */
    public void catchUp() {
        run(this::checkSleep);
    }

    private void checkSleep(long nowNanos) {
        long lastWake = sleep.lastWakeNanos();
        if (lastWake != wakeNanos) {
            long sleptNanos = sleep.sleptNanosAfter(wakeNanos);
            wakeNanos = lastWake;
            session.onWake(sleptNanos, nowNanos);
        }
    }

    /** Schedules an action for the end of the current event. */
    void afterEvent(Runnable action) {
        afterEvent.add(action);
    }

    /** Lets the thread of the current event write, if it may block. Returns false if it does not. */
    boolean offerWrite(Runnable flush) {
        boolean isTaken = mayWrite && write == null;
        write = isTaken ? flush : write;
        return isTaken;
    }

    /** Starts the timer before an event that ends the session's rest, so that a failure leaves nothing behind. */
    void requireTimer() {
        if (!hasTimer) {
            DaemonThread.start("flom-lease-time", this::keepTime);
            hasTimer = true;
        }
    }

    private void keepTime() {
        while (awaitDue()) {
            announce(this::checkSleep);
        }
        changes.announce();
    }

    /** Returns false if the timer is no longer needed. */
    private boolean awaitDue() {
        lock.lock();
        try {
            long checkNanos = System.nanoTime() + CHECK_NANOS;
            while (!session.isAtRest()) {
                timerNanos = Times.earlier(session.dueNanos(), checkNanos);
                if (timerChanged.awaitNanos(timerNanos - System.nanoTime()) <= 0) {
                    return true;
                }
            }
            hasTimer = false;
            return false;
        } catch (InterruptedException ignored) {
            // Only the session decides when the timer ends.
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until a server has opened the lease.
     *
     * @throws FlomException if none does in time
     */
    public void open(Call call) throws InterruptedException {
        Patience patience = call.patience(settings, settings.tryTimeout());
        run(now -> {
            requireTimer();
            session.open(patience, now);
        });
        try {
            BooleanSupplier isOver = () -> read(() -> !session.isWaiting(patience));
            Supplier<@Nullable FlomException> outage = () -> read(patience::outage);
            OutageReports reports = new OutageReports(call, outage);
            while (!isOver.getAsBoolean() && !Times.hasPassed(read(patience::endNanos), System.nanoTime())) {
                reports.deliver();
                changes.await(
                        () -> isOver.getAsBoolean() || reports.isDue(), read(patience::endNanos), call.interruptible());
            }
        } finally {
            run(now -> session.forget(patience));
        }
        if (!patience.isQueued()) {
            calls.requireOpen();
            throw patience.failure(System.nanoTime());
        }
    }

    LeaseSession.Reserved reserve() {
        List<LeaseSession.Reserved> reserved = new ArrayList<>(1);
        run(now -> {
            requireTimer();
            reserved.add(session.reserve(now));
        });
        return reserved.get(0);
    }

    public @Nullable Duration left() {
        catchUp();
        return read(() -> session.left(System.nanoTime()));
    }

    public @Nullable String secret() {
        return read(session::secret);
    }

    /** Returns the connection that carries the requests, or null if there is none. */
    public @Nullable Connection connection() {
        return read(session::link) instanceof LeaseConnection link ? link.connection : null;
    }

    /**
     * Begins to end the lease. If the time is not zero, the lease and the given locks outlive the client, and
     * {@link #awaitClose} waits for up to {@link ClientSettings#answerTimeout}.
     */
    public void beginClose(Duration time, Set<LockHandle> locks) {
        Set<LeaseRequest> left = new HashSet<>();
        for (LockHandle handle : locks) {
            if (handle instanceof LeaseLockHandle own) {
                left.add(own.state);
            }
        }
        long limitNanos = Times.nanos(time.isZero() ? settings.closeTimeout() : settings.answerTimeout());
        closeByNanos = System.nanoTime() + limitNanos;
        announce(now -> session.close(Times.millis(time), left, limitNanos, now));
    }

    /** Waits for the server after {@link #beginClose}, as {@link FlomClient#close} describes. */
    public void awaitClose() {
        changes.awaitUninterruptibly(() -> read(session::isAtRest), null);
        if (isFirstClose.getAndSet(false)) {
            calls.reportUnconfirmed(read(session::unconfirmedReleases));
        }
        Connection last = finished;
        if (last != null) {
            last.awaitEnd(Duration.ofNanos(closeByNanos - System.nanoTime()));
        }
    }
}
