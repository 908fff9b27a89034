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
 * Lock for a key. All objects for the same key represent the same lock.
 *
 * <p>Reentrant by thread. A thread that locks again after losing the lock learns of the loss once: {@code tryLock}
 * returns false, and {@code lock} throws a {@link ConcurrentModificationException}. The next call acquires the lock
 * again.
 */
class RegistryLock implements Lock {
    private final KeyLockRegistry<?> registry;
    private final ObservedClient client;
    private final LockRequest request;

    /** Result of an attempt to lock again. */
    private enum Reentry {
        FIRST,
        AGAIN,
        LOST
    }

    /** Lock that a thread holds. Not thread-safe. */
    static final class Hold {
        private final ObservedLock lock;
        private final @Nullable Duration ttl;
        /** Number of lock calls without an unlock. */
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

        /** Returns false if the lock was lost. */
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

    /** Like {@link #lock()}, but the lock ends after this time; null for no limit. */
    public void lock(@Nullable Duration ttl) {
        if (!lockAgainOrThrow(ttl)) {
            hold(client.acquirePatientlyUninterruptibly(requestWith(ttl)), ttl);
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        throwIfInterrupted();
        if (!lockAgainOrThrow(null)) {
            hold(client.acquirePatiently(request), null);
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

    /** Like {@link #tryLock(long, TimeUnit)}, but the lock ends after the time to live; null for no limit. */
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
            throw new InterruptedException("before asking for " + this);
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
            // The thread has learned of the loss. A server that did not answer then may still count the lock as held.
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
                    this + " was lost since this thread locked it: another thread may hold it");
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

    /** Returns what this thread has locked. */
    private Hold hold() {
        Hold hold = registry.holds.get().get(request.resource());
        if (hold == null) {
            throw new IllegalStateException("this thread does not hold " + this);
        }
        return hold;
    }

    /**
     * @throws IllegalStateException if this thread does not hold the lock, like other registries of Spring Integration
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
     * @param ttl time from now; null for the original time to live
     * @throws IllegalStateException if this thread does not hold the lock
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
        throw new UnsupportedOperationException("a distributed lock has no conditions");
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
