package io.flomd.client;

import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.Map;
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
 * <p>If the lock is lost, it no longer counts as held, and the next call of a lock method acquires it again. Each
 * earlier lock call still needs its {@link #unlock()}, which then throws a {@link LockLostException}.
 */
public final class FlomLock implements Lock {
    private final FlomClient client;
    private final LockRequest request;
    private final ThreadLocal<Map<ResourceName, ThreadHold>> holds;

    /**
     * Whether this is the read lock or the write lock of a {@link FlomReadWriteLock}. Such a lock cannot be unlocked
     * through the other lock of the pair.
     */
    private final boolean isSide;

    /**
     * Creates a view.
     *
     * @param holds the locks of each thread, shared by all views of the client
     */
    FlomLock(FlomClient client, LockRequest request, ThreadLocal<Map<ResourceName, ThreadHold>> holds) {
        this(client, request, holds, false);
    }

    private FlomLock(
            FlomClient client, LockRequest request, ThreadLocal<Map<ResourceName, ThreadHold>> holds, boolean isSide) {
        if (request.parts().size() > 1) {
            throw new IllegalArgumentException(
                    "a java.util.concurrent.locks.Lock cannot represent several locks; use acquire");
        }
        this.client = client;
        this.request = request.waitingForever().ownedByThread();
        this.holds = holds;
        this.isSide = isSide;
    }

    /** Returns this view as the read or write lock of a {@link FlomReadWriteLock}. */
    FlomLock asSide() {
        return isSide ? this : new FlomLock(client, request, holds, true);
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
        ThreadHold hold = current();
        if (hold != null && hold.covers(request) && hold.request().holdMillis() > 0) {
            hold.lock().extend(time);
        }
        return new FlomLock(client, request.holdFor(time), holds, isSide).tryLock(waitTime, unit);
    }

    private boolean isUpgradeOfReader() {
        ThreadHold hold = isSide ? current() : null;
        return hold != null && !hold.covers(request);
    }

    private boolean lockAgain() {
        ThreadHold hold = current();
        if (hold == null) {
            return false;
        }
        if (!hold.covers(request)) {
            throw new IllegalStateException("this thread holds the lock on resource '" + request.resource()
                    + "' in mode " + describe(hold.request()) + " and requests " + describe(request)
                    + ": it would wait for itself");
        }
        hold.onLock(request.mode());
        return true;
    }

    private static String describe(LockRequest request) {
        return request.mode().name()
                + (request.quantity() == 1 ? "" : " with quantity " + request.quantity())
                + (request.element() == null ? "" : " with element " + request.element());
    }

    /** Returns the current thread's hold on this lock, or null if it has none or the lock is lost. */
    private @Nullable ThreadHold current() {
        ThreadHold hold = holds.get().get(request.resource());
        return hold != null && hold.lock().isHeld() ? hold : null;
    }

    private boolean hold(Optional<HeldLock> lock) {
        if (lock.isEmpty()) {
            return false;
        }
        hold(lock.get());
        return true;
    }

    private void hold(HeldLock lock) {
        ThreadHold hold = holds.get().get(request.resource());
        if (hold == null) {
            hold = new ThreadHold(lock, request);
            holds.get().put(request.resource(), hold);
        } else {
            hold.renew(lock, request);
        }
        hold.onLock(request.mode());
    }

    /**
     * Undoes one lock call of the current thread, and releases the lock after the last one.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked it
     * @throws LockLostException if the lock was lost since the matching lock call
     */
    @Override
    public void unlock() {
        Map<ResourceName, ThreadHold> all = holds.get();
        ThreadHold hold = lockedHold();
        LockLoss loss = hold.onUnlock(request.mode());
        if (hold.isUnlocked()) {
            all.remove(request.resource());
            if (all.isEmpty()) {
                holds.remove();
            }
            hold.lock().release();
        } else if (isSide) {
            hold.downgradeToRemainingCalls();
        }
        if (loss != null) {
            throw new LockLostException(request.resource().text(), loss);
        }
    }

    /**
     * Returns the current thread's hold on this lock, even if the lock is lost. Throws if the thread has not locked
     * this lock.
     */
    private ThreadHold lockedHold() {
        ThreadHold hold = holds.get().get(request.resource());
        if (hold == null || (isSide && !hold.hasCall(request.mode()))) {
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
        ThreadHold hold = current();
        return hold != null && hold.covers(request) && (!isSide || hold.hasCall(request.mode()));
    }

    /**
     * Registers a listener that is called once if the current thread's lock is lost; see {@link HeldLock#onLost}.
     *
     * @throws IllegalMonitorStateException if the current thread has not locked it
     */
    public void onLost(Consumer<LockLoss> listener) {
        lockedHold().lock().onLost(listener);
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
