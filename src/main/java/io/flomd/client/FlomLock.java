package io.flomd.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock that implements {@link Lock}. Conditions are not supported.
 *
 * <pre>{@code
 * Lock lock = client.lock("/orders/42");
 * lock.lock();
 * try {
 *     updateOrder();
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <p>An instance is only a view. All views of one name from the same client represent the same lock, so a thread can
 * lock one and unlock another. The two locks of a {@link FlomReadWriteLock} are an exception: unlocking the read lock
 * does not unlock the write lock, and vice versa.
 *
 * <p>The lock is reentrant. A thread that holds it can lock it again in the same or a weaker mode, and the last
 * {@link #unlock()} releases it. Asking for a stronger mode, such as writing while reading, throws an
 * {@link IllegalStateException}, because the thread would wait for itself.
 *
 * <p>If the lock is lost, all lock methods and {@link #unlock()} throw a {@link LockLostException} until each earlier
 * lock call has had its unlock. After that, the thread can acquire the lock again.
 */
public final class FlomLock implements Lock {
    private final FlomClient client;
    private final LockRequest request;
    private final LockCalls calls;

    /**
     * Whether this is the read lock or the write lock of a {@link FlomReadWriteLock}. Such a lock cannot be unlocked
     * through the other lock of the pair.
     */
    private final boolean isSide;

    FlomLock(FlomClient client, LockRequest request, boolean isSide) {
        if (request.parts().size() > 1) {
            throw new IllegalArgumentException(
                    "a java.util.concurrent.locks.Lock cannot represent several locks; use acquire");
        }
        this.client = client;
        this.request = request.waitingForever().ownedByThread();
        this.calls = new LockCalls(client, FlomLock.class, this.request);
        this.isSide = isSide;
    }

    /** Returns this view as the read or write lock of a {@link FlomReadWriteLock}. */
    FlomLock asSide() {
        return isSide ? this : new FlomLock(client, request, true);
    }

    @Override
    public void lock() {
        if (!lockAgain()) {
            hold(client.acquireUninterruptibly(request));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        FlomClient.requireNoInterrupt(request);
        if (!lockAgain()) {
            hold(client.acquire(request));
        }
    }

    @Override
    public boolean tryLock() {
        return !isUpgradeOfReader() && (lockAgain() || hold(client.tryAcquireUninterruptibly(request.notWaiting())));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        FlomClient.requireNoInterrupt(request);
        LockRequest limited = request.waitingAtMost(Duration.ofNanos(unit.toNanos(time)));
        return !isUpgradeOfReader() && (lockAgain() || hold(client.tryAcquire(limited)));
    }

    /**
     * Like {@link #tryLock(long, TimeUnit)}, but the lock expires after the hold time. The client needs a
     * {@linkplain ClientSettings.Builder#lease lease}. If the thread already holds the lock with a hold time, the lock
     * is extended to at least the given time.
     *
     * @param holdTime the maximum hold time, or -1 for no limit
     */
    public boolean tryLock(long waitTime, long holdTime, TimeUnit unit) throws InterruptedException {
        if (holdTime == -1) {
            return tryLock(waitTime, unit);
        }
        Duration time = Duration.ofNanos(unit.toNanos(holdTime));
        ThreadHold hold = calls.reusable();
        if (hold != null && hold.request().holdMillis() > 0) {
            hold.held().extend(time);
        }
        return new FlomLock(client, request.holdFor(time), isSide).tryLock(waitTime, unit);
    }

    private boolean isUpgradeOfReader() {
        return isSide && calls.reusable() == null && calls.current() != null;
    }

    private boolean lockAgain() {
        ThreadHold hold = calls.reusable();
        if (hold != null) {
            calls.onLock(hold);
            return true;
        }
        ThreadHold weaker = calls.current();
        if (weaker != null) {
            throw new IllegalStateException(
                    "this thread holds the lock on resource '" + request.resource() + "' in mode "
                            + describe(weaker.request().withMode(weaker.held().mode())) + " and requests "
                            + describe(request) + ": it would wait for itself");
        }
        return false;
    }

    private static String describe(LockRequest request) {
        return request.mode().name()
                + (request.quantity() == 1 ? "" : " with quantity " + request.quantity())
                + (request.element() == null ? "" : " with element " + request.element());
    }

    private boolean hold(Optional<HeldLock> lock) {
        if (lock.isEmpty()) {
            return false;
        }
        hold(lock.get());
        return true;
    }

    private void hold(HeldLock lock) {
        calls.onLock(new ThreadHold(client, lock, request, lock::release));
    }

    /**
     * Undoes one lock call of the current thread, and releases the lock after the last one.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked it
     * @throws LockLostException if the lock was lost since the matching lock call
     */
    @Override
    public void unlock() {
        lockedHold();
        calls.onUnlock();
        ThreadHold remaining = isSide ? calls.current() : null;
        if (remaining != null) {
            remaining.downgradeToRemainingUses();
        }
    }

    /**
     * Returns the current thread's hold on this lock, even if the lock is lost. Throws if the thread has not locked
     * this lock.
     */
    private ThreadHold lockedHold() {
        ThreadHold hold = calls.current();
        if (hold == null || (isSide && !calls.hasCallInMode())) {
            throw new IllegalMonitorStateException("this thread does not hold the lock on resource '"
                    + request.resource() + "'" + (hold == null ? "" : " in mode " + request.mode()));
        }
        return hold;
    }

    /**
     * Returns whether the current thread holds the lock in this view's mode or a stronger one, and the lock is not
     * known to be lost. For a {@link FlomReadWriteLock}, the read lock and the write lock are counted separately: each
     * counts as held only if the thread has locked it.
     */
    public boolean isHeld() {
        ThreadHold hold = calls.current();
        return hold != null && hold.held().isHeld() && hold.covers(request) && (!isSide || calls.hasCallInMode());
    }

    /**
     * Registers a listener that is called once if the current thread's lock is lost; see {@link HeldLock#onLost}.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked it
     */
    public void onLost(Consumer<LockLoss> listener) {
        lockedHold().held().onLost(listener);
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("FLoM locks do not support conditions");
    }

    /** Two views are equal if they have the same client, name, mode and quantity. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FlomLock lock
                && client == lock.client
                && request.resource().equals(lock.request.resource())
                && request.mode() == lock.request.mode()
                && request.quantity() == lock.request.quantity();
    }

    @Override
    public int hashCode() {
        return request.resource().hashCode();
    }

    @Override
    public String toString() {
        return "lock on resource '" + request.resource() + "'";
    }
}
