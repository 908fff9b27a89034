package io.flomd.requests;

/**
 * A step of a script. Times are in hours and pass only on the server's clock, so that the clients' real-time timers
 * never fire. If the current state of a request does not allow a step, the step is skipped.
 */
sealed interface Step permits Ask, Step.OfRequest, Step.Advance, Step.Drain {

    /** A step that acts on an earlier {@link Ask}, whose id is {@code request()}. */
    sealed interface OfRequest extends Step {
        int request();
    }

    /**
     * Releases a lock, cancels a waiting request, or releases the key of {@code flom --take}.
     *
     * @param fails whether the work under the lock has failed, which rolls a sequence back
     * @param keepHours time for which the library keeps the lock from now; 0 for none
     */
    record Release(int request, boolean fails, int keepHours) implements OfRequest {}

    record Downgrade(int request, String mode) implements OfRequest {}

    /** Extends the hold time. */
    record Extend(int request, int hours) implements OfRequest {}

    /** Sets the time to live of the request's lease, with {@code flom --extend} or over HTTP. */
    record SetTtl(int request, int hours) implements OfRequest {}

    /** Stops the client of the request without releasing its locks. */
    record Leave(int request) implements OfRequest {}

    /** Closes the client of the request, or ends its lease. */
    record Disconnect(int request) implements OfRequest {}

    /**
     * Revokes a lock as an operator, or ends the session of a holder or waiter.
     *
     * @param part selects one of the request's locks in the table; it is taken modulo the number of those locks
     */
    record Revoke(int request, int part, boolean endsSession) implements OfRequest {
        String reason() {
            return "repair-" + request;
        }
    }

    /** Breaks the connection of a library client with a lease. The client reconnects, so nothing changes. */
    record Cut(int request) implements OfRequest {}

    record Advance(int hours) implements Step {}

    record Drain() implements Step {}
}
