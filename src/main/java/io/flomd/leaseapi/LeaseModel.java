package io.flomd.leaseapi;

import io.flomd.web.ApiProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Response bodies of the lease API. Null members are omitted from the JSON, and members whose names end in
 * {@code Millis} are durations. The names of the records and their members appear in OpenAPI and must not change.
 */
final class LeaseModel {
    private LeaseModel() {}

    /**
     * A lease that was opened or renewed.
     *
     * @param ttlMillis time after which the lease expires if it is not renewed
     * @param secret secret for later requests, if the server has chosen it
     * @param lost locks that the lease has lost lately
     */
    record Lease(
            String session,
            long ttlMillis,
            @Nullable String secret,
            @Nullable List<LostLock> lost) {}

    /**
     * A lock that the lease has lost.
     *
     * @param reason revoked, expired or parent-ended
     * @param detail human-readable, such as the operator's reason
     */
    record LostLock(long number, String reason, @Nullable String detail) {}

    /**
     * A lock that the lease holds.
     *
     * @param state held
     * @param token fencing token, as text because it has up to 64 bits
     * @param element granted element of a set, sequence or timestamp; several are separated by spaces
     * @param endsInMillis time until the lock's own limit; absent if it has none
     * @param warning human-readable, if the client may have meant another kind of resource, or another pool
     * @param locks each lock, if the request is for several. The token of the whole is the greatest of theirs
     */
    record LeasedLock(
            String state,
            String token,
            @Nullable String element,
            @Nullable List<String> elements,
            @Nullable String reason,
            @Nullable Integer priority,
            @Nullable Long endsInMillis,
            @Nullable String warning,
            @Nullable List<OneOfSeveral> locks) {}

    /** One of several locks of a request, like {@link LeasedLock}. */
    record OneOfSeveral(
            String resource,
            String token,
            @Nullable String element,
            @Nullable List<String> elements) {}

    /**
     * A lock that the lease waits for. The client continues to wait by sending the request again.
     *
     * @param holder absent if only earlier waiters block the request
     * @param position position in the queue, where 1 is next; absent if it is far back
     * @param warning human-readable, if the client may have meant another kind of resource, or holds the lock itself
     */
    record AwaitedLock(
            String state,
            long waitedMillis,
            ApiProblem.@Nullable Blocker holder,
            @Nullable Integer position,
            @Nullable String warning) {}

    /**
     * A lock that the client has released, or no longer waits for.
     *
     * @param state free, or kept if others get the lock only after some time
     * @param lost expired, revoked or parent-ended, if the lock had ended before
     */
    record ReturnedLock(
            String state,
            @Nullable Long freeInMillis,
            @Nullable String lost) {}

    /**
     * A request of a lease in a list. Its state is held or waiting, or else revoked or parent-ended until it is
     * released.
     */
    record LeaseRequest(
            long number,
            String resource,
            String mode,
            @Nullable Integer quantity,
            String state,
            @Nullable String token,
            @Nullable String element,
            @Nullable List<String> elements,
            @Nullable String reason,
            @Nullable Integer priority,
            @Nullable Long endsInMillis,
            @Nullable Long waitedMillis) {}

    record LeaseContent(String session, @Nullable String name, long ttlMillis, List<LeaseRequest> locks) {}

    /**
     * An event of a lease.
     *
     * @param number number of the request; absent if the event concerns the whole lease
     * @param resource the lock; if the request is for several, send it again to see whether the lease has all
     * @param reason reason for a refusal or for the loss of a lock or lease
     */
    record LeaseEvent(
            @Nullable Long number,
            @Nullable String resource,
            @Nullable String token,
            @Nullable String element,
            @Nullable String reason) {}

    record EndedLease(String session) {}
}
