package io.flomd.spring;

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
     * reject a holder that has lost its lock. If the call has several locks, it is valid for all of them. It never
     * decreases for a name that the thread still holds.
     *
     * @throws IllegalStateException if the current thread holds no lock of a {@link Locked} method
     */
    public static OptionalLong token() {
        return innermost().token();
    }

    /**
     * Returns false if a lock of the innermost locked call is known to be lost. Long-running methods can check this
     * between steps.
     *
     * @throws IllegalStateException if the current thread holds no lock of a {@link Locked} method
     */
    public static boolean isHeld() {
        return innermost().isHeld();
    }

    private static ThreadLocks.Call innermost() {
        ThreadLocks.Call running = ThreadLocks.innermostCall();
        ThreadLocks.Call call = running == null ? ThreadLocks.ofThread().lastCallInTransaction() : running;
        if (call == null) {
            throw new IllegalStateException("this thread is not running a @Locked method");
        }
        return call;
    }
}
