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
     * @param lost locks that the lease has lost recently
     * @param held numbers of all granted requests, in the response to a renewal
     * @param waiting numbers of all waiting requests, in the response to a renewal
     */
    record Lease(
            String session,
            long ttlMillis,
            @Nullable String secret,
            @Nullable List<LostLock> lost,
            @Nullable List<Long> held,
            @Nullable List<Long> waiting) {}

    /**
     * A lock that the lease has lost.
     *
     * @param reason revoked, expired or parent-ended
     * @param detail explanation for the user, such as the operator's reason
     */
    record LostLock(long number, String reason, @Nullable String detail) {}

    /**
     * A lock that the lease holds.
     *
     * @param state always {@code held}
     * @param token fencing token, as text because it has up to 64 bits
     * @param element granted element of a set, sequence or timestamp; several are separated by spaces
     * @param endsInMillis remaining hold time; absent if it is unlimited
     * @param warning present if the client may have meant another kind of resource, or another pool
     * @param locks the individual locks, if the request is for several. The top-level token is then the greatest of
     *     their tokens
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

    /** One lock of a request for several locks. The members mean the same as in {@link LeasedLock}. */
    record OneOfSeveral(
            String resource,
            String token,
            @Nullable String element,
            @Nullable List<String> elements) {}

    /**
     * A lock that the lease waits for. The client continues to wait by sending the request again.
     *
     * @param holder absent if only earlier waiters block the request
     * @param position position in the queue, where 1 is next; absent if the request is too far back to count
     * @param warning present if the client may have meant another kind of resource, or if it holds the lock itself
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
     * @param state {@code free}, or {@code kept} if other clients can get the lock only after its keep time
     * @param lost present if the client had already lost the lock; one of expired, revoked or parent-ended
     * @param forgotten true if the request had ended so long ago that the server no longer knows how
     * @param early true if the release is not on disk yet, and has not renewed the lease
     */
    record ReturnedLock(
            String state,
            @Nullable Long freeInMillis,
            @Nullable String lost,
            @Nullable Boolean forgotten,
            @Nullable Boolean early) {}

    /**
     * One entry in the list of a lease's requests. Its state is held or waiting. A lost request has the state revoked
     * or parent-ended until the client releases it.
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
     * @param resource name of the lock. If the request is for several locks, the client must repeat the request to
     *     learn whether it has all of them
     * @param reason reason for a refusal or for the loss of a lock or lease
     * @param loss how a lock was lost: revoked, expired or parent-ended
     * @param promise number of a promise; 0 if the lease has none
     * @param graceMs how long a promise keeps the lease after each renewal
     */
    record LeaseEvent(
            @Nullable Long number,
            @Nullable String resource,
            @Nullable String token,
            @Nullable String element,
            @Nullable String reason,
            @Nullable String loss,
            @Nullable Long promise,
            @Nullable Long graceMs) {}

    /**
     * What a caller of a scheduled job is told.
     *
     * @param state due, late, running, started, recorded, succeeded, failed or overrun
     * @param run the name of the caller's period, or its run ID
     * @param holder the client whose attempt the detail describes
     * @param paused true if the state is running only because an operator has paused the job; otherwise absent
     * @param leftMillis with a cron expression, the time until the call is late
     * @param silent true if the holder of the attempt that is under way may be dead; otherwise absent
     */
    record RunState(
            String state,
            String run,
            String detail,
            @Nullable String holder,
            @Nullable String warning,
            @Nullable Boolean paused,
            @Nullable Long leftMillis,
            @Nullable Boolean silent) {}

    record EndedLease(String session) {}

    /** Whether a request would find its lock {@code free} or {@code held}. */
    record LockState(String state, ApiProblem.@Nullable Blocker holder) {}
}
