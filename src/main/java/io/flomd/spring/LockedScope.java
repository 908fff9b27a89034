package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Locks that the current thread holds for {@link Locked} methods, until the methods and their callers' transactions
 * have ended.
 */
public final class LockedScope {
    private static final ThreadLocal<@Nullable LockedScope> OF_THREAD = new ThreadLocal<>();

    /** Locks of the running methods, innermost last. Nested methods may share a lock. */
    private final Deque<ObservedLock> running = new ArrayDeque<>(2);
    /** Locks whose methods have returned, but not the transaction around them. */
    private final Deque<ObservedLock> kept = new ArrayDeque<>(2);

    private LockedScope() {}

    /**
     * Returns the fencing token of the innermost lock, to be sent to the protected store.
     *
     * @throws IllegalStateException if this thread holds no lock of a {@link Locked} method
     */
    public static OptionalLong token() {
        return innermost().token();
    }

    /**
     * Returns false if the innermost lock is known to be lost.
     *
     * @throws IllegalStateException if this thread holds no lock of a {@link Locked} method
     */
    public static boolean isHeld() {
        return innermost().isHeld();
    }

    private static HeldLock innermost() {
        LockedScope scope = OF_THREAD.get();
        if (scope == null) {
            throw new IllegalStateException("this thread runs no @Locked method");
        }
        return (scope.running.isEmpty() ? scope.kept : scope.running).getLast().held();
    }

    /** @throws io.flomd.client.LockLostException if a running method of this thread has lost its lock */
    static void requireHeld() {
        LockedScope scope = OF_THREAD.get();
        if (scope != null) {
            scope.running.forEach(ObservedLock::requireHeld);
        }
    }

    /** Returns a lock of this thread that covers the request; null if there is none. */
    static @Nullable ObservedLock find(FlomClient client, LockRequest request) {
        return held(client)
                .filter(lock -> request.parts().stream()
                        .allMatch(part -> lock.held().parts().stream().anyMatch(held -> covers(held, part))))
                .findFirst()
                .orElse(null);
    }

    /** Whether locks of this thread block the request. */
    static boolean excludes(FlomClient client, LockRequest request) {
        return held(client)
                .flatMap(lock -> lock.held().parts().stream())
                .anyMatch(lock -> request.parts().stream()
                        .anyMatch(part -> (part.resource().isSameOrBelow(lock.resource())
                                        || lock.resource().isSameOrBelow(part.resource()))
                                && !lock.mode().isCompatibleWith(part.mode())));
    }

    private static Stream<ObservedLock> held(FlomClient client) {
        LockedScope scope = OF_THREAD.get();
        return scope == null
                ? Stream.empty()
                : Stream.concat(scope.running.stream(), scope.kept.stream())
                        .filter(lock -> lock.client == client && lock.held().isHeld());
    }

    private static boolean covers(HeldLock held, LockRequest asked) {
        return asked.resource().isSameOrBelow(held.resource())
                && (held.mode().compatibleModes() & ~asked.mode().compatibleModes()) == 0;
    }

    private static LockedScope ofThread() {
        LockedScope scope = OF_THREAD.get();
        if (scope == null) {
            scope = new LockedScope();
            OF_THREAD.set(scope);
        }
        return scope;
    }

    private void removeIfEmpty() {
        if (running.isEmpty() && kept.isEmpty()) {
            OF_THREAD.remove();
        }
    }

    static void enter(ObservedLock lock) {
        ofThread().running.addLast(lock);
    }

    static void leave() {
        LockedScope scope = ofThread();
        scope.running.removeLast();
        scope.removeIfEmpty();
    }

    /** Adds a lock that is held until {@link #drop}, although no method uses it. */
    static void keep(ObservedLock lock) {
        ofThread().kept.addLast(lock);
    }

    static void drop(ObservedLock lock) {
        LockedScope scope = ofThread();
        scope.kept.remove(lock);
        scope.removeIfEmpty();
    }
}
