package io.flomd.leaseapi;

import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.web.ApiProblem;
import io.flomd.web.ProblemType;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads the requests for several locks that were stored at table level 3. Each lock of such a request is a separate
 * request in the lock table, called a part, whose number is computed from the client's. A stored lease can still have
 * parts, so its client must be able to recognize and release them. No new ones are created.
 */
public final class StoredParts {
    private static final long FIRST_PART = Long.MAX_VALUE - (1L << 53) + 1;
    private static final int PARTS_PER_REQUEST = 64;
    /** The highest request number that can have parts. */
    private static final long MAX_NUMBER = (1L << 47) - 2;

    private StoredParts() {}

    /** Converts a request number of the lock table to the number that the client chose. */
    public static long clientNumber(long request) {
        long number = (request - FIRST_PART) / PARTS_PER_REQUEST;
        return request >= FIRST_PART && number <= MAX_NUMBER ? number : request;
    }

    /**
     * Releases the parts of a request whose own number the client has just released.
     *
     * @return the reply of a part that was lost or is not confirmed as released, and otherwise the given one
     */
    static Mono<LeaseReply> release(LeaseCall lease, long number, LeaseReply ofRequest) {
        List<LeaseReply> lost = lease.engine().query(table -> table.lostLocks(lease.key()));
        return Flux.fromIterable(open(lease, number))
                .concatMap(part -> lease.ask(handle -> handle.release(part.request(), false)))
                .concatWith(Flux.fromIterable(lost)
                        .filter(part -> part.request() != number && clientNumber(part.request()) == number))
                .filter(part -> part.status() != LeaseStatus.RELEASED)
                .last(ofRequest);
    }

    /** @throws ApiProblem if the request has parts, for which a new request with its number would wait */
    static void requireNone(LeaseCall lease, long number) {
        if (!open(lease, number).isEmpty()) {
            throw ApiProblem.of(
                    ProblemType.OTHER_REQUEST,
                    "request " + number + " of this lease was made before the server's upgrade and cannot be repeated;"
                            + " release it, and use a request number higher than all previous ones");
        }
    }

    private static List<LeaseReply> open(LeaseCall lease, long number) {
        if (number > MAX_NUMBER) {
            return List.of();
        }
        long first = FIRST_PART + number * PARTS_PER_REQUEST;
        return lease.engine().query(table -> table.leaseRequests(lease.key(), first, first + PARTS_PER_REQUEST));
    }
}
