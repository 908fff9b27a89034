package io.flomd.requests;

import io.flomd.client.HeldLock;
import java.util.List;
import java.util.Objects;

/** Real client, which performs steps through one interface and reports its results to a {@link Board}. */
interface Party extends AutoCloseable {
    int LEAVE_HOURS = Ask.LONG_TTL_HOURS + 1;

    /**
     * Other locks to which a request refers.
     *
     * @param parent the locks under which it runs
     * @param key the key of their lease
     * @param heldParent the same locks if the library has acquired them
     */
    record Relatives(List<Result.Lock> parent, String key, List<HeldLock> heldParent, List<HeldLock> beside) {
        boolean isAbove(Ask.Part part) {
            return parent.stream().anyMatch(lock -> part.isSameOrBelow(lock.name()));
        }

        /** Returns the token of the lock on or above the name, or else a token that does not cover it. */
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

    /** Returns whether the step has succeeded. */
    boolean perform(Step.OfRequest step);

    /** Asks for the changed state of the request, if the interface does not notify its clients. */
    default void poll(int request) {}

    /** Frees threads, connections and processes. */
    @Override
    void close();
}
