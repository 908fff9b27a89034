package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.failover.ThreadTask;
import io.flomd.resource.ResourceName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Locks that a client holds. Thread-safe. */
final class HeldLocks {
    @GuardedBy("this")
    private final Set<HeldLock> locks = new LinkedHashSet<>();

    @GuardedBy("this")
    private boolean closed;

    private volatile boolean hasAny;

    /** The locks that threads own, by the loss counter that identifies the thread. */
    @GuardedBy("this")
    private final Map<AtomicInteger, NameIndex<HeldLock>> ofThreads = new WeakHashMap<>();

    /** Registers a lock. Returns false if the client is closed. */
    synchronized boolean add(HeldLock lock) {
        if (closed) {
            return false;
        }
        if (lock.lossesOfThread != null) {
            NameIndex<HeldLock> index = ofThreads.computeIfAbsent(lock.lossesOfThread, thread -> new NameIndex<>());
            lock.parts().forEach(part -> index.add(part.resource(), lock));
        }
        hasAny = true;
        return locks.add(lock);
    }

    synchronized void remove(HeldLock lock) {
        locks.remove(lock);
        hasAny = !locks.isEmpty();
        NameIndex<HeldLock> index = ofThreads.get(lock.lossesOfThread);
        if (index != null) {
            lock.parts().forEach(part -> index.remove(part.resource(), lock));
        }
    }

    /** Stops accepting locks, and returns those that are currently held. */
    synchronized List<HeldLock> close() {
        closed = true;
        return List.copyOf(locks);
    }

    /** Does not block, so it may be called under any other lock. */
    boolean hasAny() {
        return hasAny;
    }

    synchronized int size() {
        return locks.size();
    }

    synchronized boolean overlap(ResourceName wanted) {
        return locks.stream().anyMatch(lock -> lock.overlaps(wanted));
    }

    /** Returns a lock of the current thread that conflicts with the request, or null if there is none. */
    synchronized @Nullable HeldLock blockerInThread(LockRequest request) {
        NameIndex<HeldLock> index = ofThreads.get(ThreadTask.losses());
        if (index == null) {
            return null;
        }
        for (HeldLock lock : index.overlapping(request.resource())) {
            if (lock.excludes(request)) {
                return lock;
            }
        }
        return null;
    }
}
