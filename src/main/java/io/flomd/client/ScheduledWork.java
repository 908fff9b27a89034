package io.flomd.client;

/**
 * The work of a scheduled job; see {@link FlomClient#runOnce}.
 *
 * @param <E> the checked exception of the work, if it has one
 */
@FunctionalInterface
public interface ScheduledWork<E extends Exception> {
    /** Does the work, which has succeeded if this method returns. The client releases the lock afterwards. */
    void run(HeldLock lock) throws E;
}
