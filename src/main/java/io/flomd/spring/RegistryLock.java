package io.flomd.spring;

import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.resource.ResourceName;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a registry for one key. All instances for the same key represent the same lock.
 *
 * <p>The lock is reentrant. If a thread locks again after losing the lock, the first such call reports the loss:
 * {@code tryLock} returns false, and {@code lock} throws a {@link ConcurrentModificationException}. The call after that
 * acquires the lock again.
 */
class RegistryLock implements Lock {
    private final KeyLockRegistry<?> registry;
    private final ObservedClient client;
    private final LockRequest request;

    /** The result of checking whether the current thread already holds the lock. */
    private enum Reentry {
        FIRST,
        AGAIN,
        LOST
    }

    /** One thread's hold on the lock, with its reentrancy count. Not thread-safe. */
    static final class Hold {
        private final ObservedLock lock;
        private final @Nullable Duration ttl;
        /** The number of lock calls that have not been unlocked yet. */
        private int count = 1;

        private boolean lossIsKnown;

        Hold(ObservedLock lock, @Nullable Duration ttl) {
            this.lock = lock;
            this.ttl = ttl;
        }

        /**
         * Extends the lock to at least this time from now, if it has a time to live.
         *
         * @param time null for the original time to live
         */
        void renew(@Nullable Duration time) {
            if (ttl != null) {
                lock.held().extend(time == null ? ttl : time);
            }
        }

        /** Releases the lock. Returns false if it had been lost. */
        boolean release() {
            try {
                lock.release();
                return true;
            } catch (LockLostException e) {
                return false;
            }
        }
    }

    RegistryLock(KeyLockRegistry<?> registry, Object key) {
        this.registry = registry;
        this.client = registry.client;
        this.request = LockRequest.of(registry.resource(key)).ownedByThread();
    }

    @Override
    public void lock() {
        lock(null);
    }

    /** Like {@link #lock()}, but if {@code ttl} is not null, the lock expires after that time. */
    public void lock(@Nullable Duration ttl) {
        if (!lockAgainOrThrow(ttl)) {
            hold(client.acquireWithRetryUninterruptibly(requestWith(ttl)), ttl);
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        throwIfInterrupted();
        if (!lockAgainOrThrow(null)) {
            hold(client.acquireWithRetry(request), null);
        }
    }

    @Override
    public boolean tryLock() {
        return switch (lockAgain(null)) {
            case FIRST -> hold(client.tryAcquireUninterruptibly(request.notWaiting()), null);
            case AGAIN -> true;
            case LOST -> false;
        };
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)), null);
    }

    /** Like {@link #tryLock(long, TimeUnit)}, but if {@code ttl} is not null, the lock expires after that time. */
    public boolean tryLock(Duration waitTime, @Nullable Duration ttl) throws InterruptedException {
        throwIfInterrupted();
        return switch (lockAgain(ttl)) {
            case FIRST -> hold(client.tryAcquire(requestWith(ttl).waitingAtMost(waitTime)), ttl);
            case AGAIN -> true;
            case LOST -> false;
        };
    }

    private void throwIfInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted before requesting " + this);
        }
    }

    private LockRequest requestWith(@Nullable Duration ttl) {
        return ttl == null ? request : request.holdFor(ttl);
    }

    private Reentry lockAgain(@Nullable Duration ttl) {
        Hold hold = registry.holds.get().get(request.resource());
        if (hold == null) {
            return Reentry.FIRST;
        } else if (hold.lossIsKnown) {
            // The thread has already been told of the loss. Release the old lock, because a server that was merely
            // unreachable may still consider it held.
            hold.release();
            return Reentry.FIRST;
        } else if (!hold.lock.held().isHeld()) {
            hold.lossIsKnown = true;
            return Reentry.LOST;
        }
        if (ttl != null) {
            hold.renew(ttl);
        }
        hold.count++;
        return Reentry.AGAIN;
    }

    private boolean lockAgainOrThrow(@Nullable Duration ttl) {
        Reentry reentry = lockAgain(ttl);
        if (reentry == Reentry.LOST) {
            throw new ConcurrentModificationException(
                    this + " was lost after this thread locked it: another thread may hold it");
        }
        return reentry == Reentry.AGAIN;
    }

    private boolean hold(Optional<ObservedLock> lock, @Nullable Duration ttl) {
        lock.ifPresent(granted -> hold(granted, ttl));
        return lock.isPresent();
    }

    private void hold(ObservedLock lock, @Nullable Duration ttl) {
        registry.holds.get().put(request.resource(), new Hold(lock, ttl));
        if (registry.interruptsOnLoss) {
            lock.interruptHolderOnLoss();
        }
    }

    /** Returns the current thread's hold, and throws if it has none. */
    private Hold hold() {
        Hold hold = registry.holds.get().get(request.resource());
        if (hold == null) {
            throw new IllegalStateException("this thread does not hold " + this);
        }
        return hold;
    }

    /**
     * Undoes one lock call, and releases the lock after the last one. This method throws the same exceptions as the
     * locks of Spring Integration's other registries.
     *
     * @throws IllegalStateException if the current thread does not hold the lock
     * @throws ConcurrentModificationException if the lock was lost
     */
    @Override
    public void unlock() {
        Hold hold = hold();
        boolean isHeld = !hold.lossIsKnown && hold.lock.held().isHeld();
        hold.count--;
        if (hold.count == 0) {
            Map<ResourceName, Hold> all = registry.holds.get();
            all.remove(request.resource());
            if (all.isEmpty()) {
                registry.holds.remove();
            }
            isHeld &= hold.release();
        }
        if (!isHeld) {
            throw new ConcurrentModificationException(
                    this + " was lost before this thread unlocked it: another thread may hold it");
        }
    }

    /**
     * Extends the current thread's lock.
     *
     * @param ttl the time from now, or null for the original time to live
     * @throws IllegalStateException if the current thread does not hold the lock
     */
    void renew(@Nullable Duration ttl) {
        Hold hold = hold();
        try {
            hold.renew(ttl);
        } catch (LockLostException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("distributed locks do not support conditions");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RegistryLock lock && registry == lock.registry && request.equals(lock.request);
    }

    @Override
    public int hashCode() {
        return request.hashCode();
    }

    @Override
    public String toString() {
        return "the lock on resource '" + request.resource() + "'";
    }
}
