package io.flomd.spring;

import io.flomd.spring.ThreadLocks.SharedLock;
import java.util.List;
import java.util.OptionalLong;

/**
 * Gives a {@link Locked} method, and the code that it calls, access to the current thread's lock.
 *
 * <pre>{@code
 * repository.save(order, LockedScope.token().orElseThrow());
 * }</pre>
 *
 * <p>The lock stays accessible after the method has returned, for as long as the caller's transaction holds it.
 */
public final class LockedScope {
    private LockedScope() {}

    /**
     * Returns the fencing token of the innermost locked call. Send it with each write, so that the protected store can
     * reject a holder that has lost its lock. If the call has several locks, this is the greatest token.
     *
     * @throws IllegalStateException if the current thread holds no lock of a {@link Locked} method
     */
    public static OptionalLong token() {
        return innermost().stream()
                .flatMapToLong(lock -> lock.held().token().stream())
                .max();
    }

    /**
     * Returns false if a lock of the innermost locked call is known to be lost. Long-running methods can check this
     * between steps.
     *
     * @throws IllegalStateException if the current thread holds no lock of a {@link Locked} method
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
            throw new IllegalStateException("this thread is not running a @Locked method");
        }
        return List.of(ofTransactions.get(ofTransactions.size() - 1));
    }
}
