package io.flomd.client;

import org.jspecify.annotations.Nullable;

/**
 * Work that runs under a lock, see {@link FlomClient#runAsync}.
 *
 * @param <T> type of the result
 */
@FunctionalInterface
public interface LockedWork<T extends @Nullable Object> {
    /** Does the work. The client releases the lock. */
    T run(HeldLock lock) throws Exception;
}
