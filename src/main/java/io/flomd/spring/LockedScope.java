package io.flomd.spring;

import io.flomd.spring.ThreadLocks.SharedLock;
import java.util.List;
import java.util.OptionalLong;

/**
 * Locks that the current thread holds for {@link Locked} methods, until the methods and their callers' transactions
 * have ended.
 */
public final class LockedScope {
    private LockedScope() {}

    /**
     * Returns the fencing token of the innermost lock, to be sent to the protected store. Of several locks, returns the
     * greatest token.
     *
     * @throws IllegalStateException if this thread holds no lock of a {@link Locked} method
     */
    public static OptionalLong token() {
        return innermost().stream()
                .flatMapToLong(lock -> lock.held().token().stream())
                .max();
    }

    /**
     * Returns false if the innermost lock is known to be lost.
     *
     * @throws IllegalStateException if this thread holds no lock of a {@link Locked} method
     */
    public static boolean isHeld() {
        return innermost().stream().allMatch(lock -> lock.held().isHeld());
    }

    private static List<SharedLock> innermost() {
        ThreadLocks.Call call = ThreadLocks.innermostCall();
        if (call != null) {
            return call.used();
        }
        List<SharedLock> ofTransactions = ThreadLocks.ofThread().locks;
        if (ofTransactions.isEmpty()) {
            throw new IllegalStateException("this thread runs no @Locked method");
        }
        return List.of(ofTransactions.get(ofTransactions.size() - 1));
    }
}
