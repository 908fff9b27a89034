package io.flomd.client;

import org.jspecify.annotations.Nullable;

/**
 * Work that runs while a lock is held; see {@link FlomClient#runAsync}.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface LockedWork<T extends @Nullable Object> {
    /** Does the work. The client releases the lock afterwards. */
    T run(HeldLock lock) throws Exception;
}
