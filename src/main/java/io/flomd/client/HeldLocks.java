package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.resource.ResourceName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Locks that a client holds. Thread-safe. */
final class HeldLocks {
    @GuardedBy("this")
    private final Set<HeldLock> locks = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean closed;

    /** Registers a lock. Returns false if the client is closed. */
    synchronized boolean add(HeldLock lock) {
        return !closed && locks.add(lock);
    }

    synchronized void remove(HeldLock lock) {
        locks.remove(lock);
    }

    /** Stops accepting locks, and returns those that are currently held. */
    synchronized List<HeldLock> close() {
        closed = true;
        return List.copyOf(locks);
    }

    synchronized int size() {
        return locks.size();
    }

    synchronized boolean overlap(ResourceName wanted) {
        return locks.stream().anyMatch(lock -> lock.overlaps(wanted));
    }

    /** Returns a lock of the current thread that conflicts with the request, or null if there is none. */
    synchronized @Nullable HeldLock blockerInThread(LockRequest request) {
        AtomicInteger thread = ThreadTask.losses();
        for (HeldLock lock : locks) {
            if (lock.isOwnedBy(thread) && lock.excludes(request)) {
                return lock;
            }
        }
        return null;
    }
}
