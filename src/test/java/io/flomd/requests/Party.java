package io.flomd.requests;

import io.flomd.client.HeldLock;
import java.util.List;
import java.util.Objects;

/**
 * A real client that performs the steps of a script through one interface (command, library or HTTP) and reports its
 * results to a {@link Board}.
 */
interface Party extends AutoCloseable {
    int LEAVE_HOURS = Ask.LONG_TTL_HOURS + 1;

    /**
     * Other locks to which a request refers.
     *
     * @param parent the parent locks under which the request runs
     * @param key the key of the lease that holds the parent locks
     * @param heldParent the parent locks as library objects, if they were acquired through the library
     */
    record Relatives(List<Result.Lock> parent, String key, List<HeldLock> heldParent, List<HeldLock> beside) {
        boolean isAbove(Ask.Part part) {
            return parent.stream().anyMatch(lock -> part.isSameOrBelow(lock.name()));
        }

        /**
         * Returns the token of the parent lock that covers the part's name. If no parent lock covers the name, returns
         * the token of the first parent lock.
         */
        long tokenFor(Ask.Part part) {
            return parent.stream()
                    .filter(lock -> part.isSameOrBelow(lock.name()))
                    .findFirst()
                    .orElse(Objects.requireNonNull(parent.get(0)))
                    .token();
        }
    }

    /** Sends the request, but does not wait for the lock. */
    void ask(Ask ask, Relatives relatives);

    /** Performs the step, and returns whether it succeeded. */
    boolean perform(Step.OfRequest step);

    /** Fetches the request's new state from the server. Only interfaces that do not notify their clients need this. */
    default void poll(int request) {}

    /** Frees threads, connections and processes. */
    @Override
    void close();
}
