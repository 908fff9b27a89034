package io.flomd.spring;

import io.flomd.client.DeadlockException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.spring.ThreadLocks.SharedLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gets the locks for one call of a {@link Locked} method. The call shares the locks of its thread that cover its names,
 * and acquires the others {@linkplain LockRequest#beside beside} them, so the thread never waits for itself.
 *
 * <p>A keep time applies to the names of its own method only. When the method has ended, it blocks calls of the same
 * thread as it blocks other clients, unless a running call covers them.
 */
final class LockSelection {
    /** Maximum number of locks that a request can name beside it. */
    static final int MAX_BESIDE = 64;

    private final ThreadLocks thread;
    private final ObservedClient client;
    private final LockedMethod method;
    private final LockRequest request;
    /** Locks of the thread that cover parts of the request. */
    private final List<SharedLock> used = new ArrayList<>(2);

    LockSelection(ThreadLocks thread, ObservedClient client, LockedMethod method, LockRequest request) {
        this.thread = thread;
        this.client = client;
        this.method = method;
        this.request = request;
    }

    /** Returns the locks of the call, or null if the method must be skipped. */
    @Nullable
    List<SharedLock> select() throws InterruptedException {
        List<LockRequest> outsideCalls = request.parts().stream()
                .filter(part -> !thread.isWithinCall(client.client, part))
                .toList();
        Duration wait = Duration.ofMillis(request.waitLimitMillis());
        Duration kept = thread.keepTimes.remaining(client.client, outsideCalls);
        if (kept.compareTo(wait) > 0) {
            // The server refuses this with the holder, unless an operator has ended the keep time.
            return acquire(request.notWaiting(), false);
        } else if (!kept.isZero()) {
            wait = wait.minus(awaitKeepTime(kept));
        }
        List<ResourceName> missing = new ArrayList<>();
        for (LockRequest part : request.parts()) {
            SharedLock lock = covering(part);
            if (lock == null) {
                missing.add(part.resource());
            } else if (!used.contains(lock)) {
                used.add(lock);
            }
        }
        if (request.keepMillis() > 0 && !missing.isEmpty()) {
            used.clear();
        }
        extendHoldTimes();
        if (!missing.isEmpty()) {
            return acquireBeside((used.isEmpty() ? request : method.request(missing)).waitingAtMost(wait));
        } else if (request.keepMillis() > 0) {
            keepCoveredNames();
        }
        return used;
    }

    /**
     * Waits until the keep time is over, or until a lock is lost that hides it from the server. Returns how long that
     * took.
     */
    private Duration awaitKeepTime(Duration kept) throws InterruptedException {
        long begin = System.nanoTime();
        CountDownLatch loss = new CountDownLatch(1);
        ownLocks(request).forEach(held -> held.onLost(lost -> loss.countDown()));
        return loss.await(kept.toNanos(), TimeUnit.NANOSECONDS) ? Duration.ofNanos(System.nanoTime() - begin) : kept;
    }

    /** Returns the newest lock that covers the part, preferring those of running calls; null if there is none. */
    private @Nullable SharedLock covering(LockRequest part) {
        SharedLock found = null;
        for (SharedLock lock : thread.locks) {
            if (lock.observed.client == client.client
                    && (isOfCall(lock) || !isOfCall(found))
                    && lock.held().parts().stream().anyMatch(held -> covers(held, part))
                    && lock.held().isHeld()) {
                found = lock;
            }
        }
        return found;
    }

    private static boolean isOfCall(@Nullable SharedLock lock) {
        return lock != null && lock.call != null;
    }

    /** Gives each call in a transaction its own hold time, as it would have without the transaction. */
    private void extendHoldTimes() {
        for (SharedLock lock : used) {
            if (lock.call == null && lock.isLimited && request.holdMillis() > 0) {
                lock.held().extend(Duration.ofMillis(request.holdMillis()));
            }
        }
    }

    private @Nullable List<SharedLock> acquireBeside(LockRequest missing) throws InterruptedException {
        requireNoRemnant(missing);
        List<HeldLock> own = ownLocks(missing);
        boolean isUpgrade = own.stream().anyMatch(held -> blocks(held, missing));
        if (own.size() > MAX_BESIDE) {
            throw new IllegalStateException("resource '" + missing.resource() + "': this thread holds " + own.size()
                    + " locks that block it, and at most " + MAX_BESIDE + " are allowed; lock it before them");
        }
        LockRequest beside = missing.beside(own.toArray(HeldLock[]::new));
        // An older server ignores "beside". Only a request that may wait then reports that the thread blocks itself.
        return acquire(isUpgrade && !beside.mayWait() ? beside.waitingAtMost(Duration.ofMillis(1)) : beside, isUpgrade);
    }

    /** @param reportsDeadlock whether a deadlock is an exception even for a method that may be skipped */
    private @Nullable List<SharedLock> acquire(LockRequest asked, boolean reportsDeadlock) throws InterruptedException {
        try {
            used.add(add(client.acquire(asked), asked));
            return used;
        } catch (LockNotAcquiredException e) {
            if (method.onBusy == Locked.OnBusy.THROW || (reportsDeadlock && e instanceof DeadlockException)) {
                throw e;
            }
            ObservedClient.requireBusy(e);
            return null;
        }
    }

    private SharedLock add(ObservedLock granted, LockRequest asked) {
        SharedLock lock = new SharedLock(thread, granted, asked.holdMillis() > 0);
        thread.locks.add(lock);
        return lock;
    }

    /**
     * Reports the loss of a running call's locks that block the request. If one of several locks is lost, the server
     * keeps the others until that call has ended.
     */
    private void requireNoRemnant(LockRequest asked) {
        for (SharedLock lock : thread.locks) {
            List<HeldLock> parts = lock.held().parts();
            if (lock.observed.client != client.client
                    || parts.size() == 1
                    || lock.held().loss() == null) {
                continue;
            }
            if (parts.stream().anyMatch(held -> blocks(held, asked))) {
                if (lock.call != null) {
                    lock.observed.requireHeld();
                }
                lock.observed.releaseQuietly();
            }
        }
    }

    /**
     * Returns the thread's locks on the names of the request, above and below them. Naming them lets the request pass
     * the waiters that they block. If they are too many, returns only those that block the request itself.
     */
    private List<HeldLock> ownLocks(LockRequest asked) {
        List<LockRequest> parts = asked.parts();
        List<HeldLock> own = thread.locks.stream()
                .filter(lock ->
                        lock.observed.client == client.client && lock.held().loss() == null)
                .flatMap(lock -> lock.held().parts().stream())
                .filter(held -> held.token().isPresent()
                        && parts.stream().anyMatch(part -> overlap(held.resource(), part.resource())))
                .toList();
        return own.size() <= MAX_BESIDE
                ? own
                : own.stream().filter(held -> blocks(held, asked)).toList();
    }

    /** Keeps the names of the request, which locks of the thread cover, and no more than these names if possible. */
    private void keepCoveredNames() throws InterruptedException {
        Duration time = Duration.ofMillis(request.keepMillis());
        boolean isExact = used.stream()
                .allMatch(lock -> lock.held().parts().stream()
                        .allMatch(held -> request.parts().stream()
                                .anyMatch(part ->
                                        part.resource().equals(held.resource()) && part.mode() == held.mode())));
        SharedLock keeper = isExact ? null : tryAcquireKeeper();
        if (keeper == null) {
            // An earlier call may have kept the names, so that the server refuses them.
            if (isExact
                    || thread.keepTimes
                            .remaining(client.client, request.parts())
                            .isZero()) {
                used.forEach(lock -> lock.held().keepFor(time));
            }
        } else if (used.stream().allMatch(LockSelection::isOfCall)) {
            // Further nested calls can extend the keep time only while the lock is held.
            used.stream()
                    .map(lock -> Objects.requireNonNull(lock.call))
                    .max(Comparator.comparingInt(call -> call.depth))
                    .orElseThrow()
                    .own(keeper);
        } else {
            used.add(keeper);
        }
    }

    /** Returns a further lock that only carries the keep time; null if the server does not grant it at once. */
    private @Nullable SharedLock tryAcquireKeeper() throws InterruptedException {
        List<HeldLock> own = ownLocks(request);
        if (own.size() > MAX_BESIDE) {
            return null;
        }
        LockRequest asked = method.requestToKeep(
                        request.parts().stream().map(LockRequest::resource).toList())
                .beside(own.toArray(HeldLock[]::new));
        try {
            return add(client.acquire(asked), asked);
        } catch (LockNotAcquiredException e) {
            // An older server knows no lock beside another.
            return null;
        }
    }

    private static boolean covers(HeldLock held, LockRequest part) {
        return part.resource().isSameOrBelow(held.resource()) && held.mode().covers(part.mode());
    }

    private static boolean blocks(HeldLock held, LockRequest asked) {
        return asked.parts().stream().anyMatch(part -> blocks(held.resource(), held.mode(), part));
    }

    /** Whether a lock with this name and mode blocks the request for one lock. */
    static boolean blocks(ResourceName name, LockMode mode, LockRequest part) {
        return overlap(name, part.resource()) && !mode.isCompatibleWith(part.mode());
    }

    private static boolean overlap(ResourceName one, ResourceName other) {
        return one.isSameOrBelow(other) || other.isSameOrBelow(one);
    }
}
