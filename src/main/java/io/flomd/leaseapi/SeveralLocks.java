package io.flomd.leaseapi;

import io.flomd.engine.LockEngine;
import io.flomd.resource.RequestNames;
import io.flomd.table.LockTable;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import io.flomd.table.model.Refusal;
import io.flomd.web.ApiProblem;
import io.flomd.web.ProblemType;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Serves a request for several locks by acquiring them one at a time. This is a fallback for rolling upgrades: it is
 * used while the cluster is below table level 4, and for requests that started before the cluster reached that level.
 * From level 4 on, the lock table handles such requests itself.
 *
 * <p>The locks are acquired in the order of their names. After a deadlock, all of them are released and acquired again.
 * Each lock is a separate request in the lock table, called a part. Its number is computed from the client's request
 * number, the attempt and the lock's index, so any node can continue a request that another node has started. Nodes of
 * the previous release use the same formula, so it must not change.
 */
final class SeveralLocks {
    /** Maximum number of locks per request; {@link #partNumber} reserves this many indexes. */
    private static final int MAX_LOCKS = RequestNames.MAX_LOCKS;
    /**
     * Maximum number of attempts to acquire all locks of a request. The number is small so that the lease can remember
     * the outcome of each lock in each attempt.
     */
    private static final int MAX_ATTEMPTS = 4;
    /**
     * Highest request number that a client may choose when it requests several locks. The range is large enough for
     * clients to use the current time in milliseconds as a request number.
     */
    static final long MAX_NUMBER = (1L << 47) - 2;
    /**
     * Lowest request number that this class generates for a part, which is one lock of a request for several. The
     * numbers that clients choose never get this high.
     */
    private static final long FIRST_PART_NUMBER = Long.MAX_VALUE - (1L << 53) + 1;
    /**
     * Placeholder options that are used only to check whether the cluster supports this class. This class needs the
     * same table level as a request with options.
     */
    static final AcquireOptions OPTIONS = new AcquireOptions(0, null, null, "several locks", false);
    /**
     * While a request waits for its remaining locks, the hold time of the locks that it already has is extended
     * repeatedly. This is the minimum interval between two extensions.
     */
    private static final Duration MIN_EXTENSION = Duration.ofMillis(100);

    private final LeaseCall lease;
    private final long number;

    /** @param number the request number that the client chose */
    SeveralLocks(LeaseCall lease, long number) {
        this.lease = lease;
        this.number = number;
    }

    /**
     * Whether this class generated the given request number for a part, which is one lock of a request for several
     * locks.
     */
    static boolean isPart(long request) {
        return request >= FIRST_PART_NUMBER && (request - FIRST_PART_NUMBER) / (MAX_ATTEMPTS * MAX_LOCKS) <= MAX_NUMBER;
    }

    /**
     * Converts a request number of the lock table to the number that the client chose. If this class did not generate
     * the number, it is returned unchanged.
     */
    static long clientNumber(long request) {
        return isPart(request) ? (request - FIRST_PART_NUMBER) / (MAX_ATTEMPTS * MAX_LOCKS) : request;
    }

    private static long partNumber(long number, int attempt, int index) {
        return FIRST_PART_NUMBER + (number * MAX_ATTEMPTS + attempt) * MAX_LOCKS + index;
    }

    /**
     * Whether this class must serve the request, because the lock table cannot.
     *
     * @throws ApiProblem if this class must serve the request, but its number exceeds {@link #MAX_NUMBER}
     */
    boolean isResponsibleFor(AcquireRequest request) {
        if (request.compound() == null || request.parts().stream().anyMatch(part -> part.parent() != null)) {
            return false;
        } else if (lease.engine().knowsCompounds()) {
            return number <= MAX_NUMBER && (!openParts().isEmpty() || hasEnded());
        } else if (number > MAX_NUMBER) {
            throw ApiProblem.parameter("number", Long.toString(number), "1 to " + MAX_NUMBER + " for several locks");
        }
        return true;
    }

    /** Whether {@link #release} may find anything to release or to report. */
    boolean hasParts() {
        return !openParts().isEmpty()
                || !lease.engine().query(table -> table.lostLocks(lease.key())).isEmpty();
    }

    private boolean hasEnded() {
        LeaseReply end = lease.engine().query(table -> table.endedRequest(lease.key(), partNumber(number, 0, 0)));
        return end != null && end.status() != LeaseStatus.FORGOTTEN;
    }

    /** @throws ApiProblem if the number is already in use by a request for several locks */
    void checkIsUnused() {
        if (!openParts().isEmpty()) {
            throw ApiProblem.of(
                    ProblemType.OTHER_REQUEST,
                    "request " + number
                            + " of this lease is for several locks; use a request number higher than all previous ones");
        }
    }

    /**
     * Releases each held lock of the request and cancels each waiting one. Returns the final status of each lock,
     * including locks that were lost earlier.
     */
    Mono<List<LeaseReply>> release() {
        return Flux.fromIterable(openParts())
                .concatMap(part -> release(part.request()))
                .concatWith(Flux.defer(
                        () -> Flux.fromIterable(lease.engine().query(table -> table.lostLocks(lease.key())))))
                .filter(part -> isPart(part.request()) && clientNumber(part.request()) == number)
                .collectList();
    }

    private Mono<LeaseReply> release(long part) {
        return lease.ask(handle -> handle.release(part, false));
    }

    /** Returns the status of each lock of the request that is currently held or awaited. */
    private List<LeaseReply> openParts() {
        return number > MAX_NUMBER ? List.of() : lease.engine().query(table -> openParts(table, lease.key(), number));
    }

    private static List<LeaseReply> openParts(LockTable table, LeaseKey key, long number) {
        long first = partNumber(number, 0, 0);
        return table.leaseRequests(key, first, first + MAX_ATTEMPTS * MAX_LOCKS);
    }

    /** If the revoked lock belongs to a request that this class serves, revokes the other locks of that request too. */
    static void revokeOthers(LockEngine engine, LockView.Holder lost, String reason) {
        if (!isPart(lost.request())) {
            return;
        }
        List<LeaseReply> others = engine.query(table -> {
            LeaseKey key = table.leaseKey(lost.session());
            LeaseReply end = key == null ? null : table.endedRequest(key, lost.request());
            return key == null || end == null || end.status() != LeaseStatus.REVOKED
                    ? List.of()
                    : openParts(table, key, clientNumber(lost.request()));
        });
        for (LeaseReply other : others) {
            engine.revoke(lost.session(), Objects.requireNonNull(other.resource()), other.request(), reason);
        }
    }

    /**
     * Acquires all locks or none.
     *
     * @param requests the locks to acquire, sorted by name
     * @param poll maximum delay of the answer
     * @param onRequest called before each request, with its number in the lock table
     * @return the status of each part. The last part may still be waiting. If a part has failed, only its status is
     *     returned, and the others were released
     */
    Mono<List<LeaseReply>> acquire(
            List<AcquireRequest> requests, LockTimes times, Duration poll, ObjLongConsumer<AcquireRequest> onRequest) {
        return Mono.defer(() -> new Acquisition(requests, times, poll, onRequest).run());
    }

    private final class Acquisition {
        private final List<AcquireRequest> requests;
        private final LockTimes times;
        private final ObjLongConsumer<AcquireRequest> onRequest;
        private final long pollUntilMicros;
        /** Deadline for waiting, shared by all attempts, in microseconds since the epoch. */
        private long waitUntilMicros;

        private int attempt;
        private boolean isComplete;
        private boolean mustRepeat;

        Acquisition(
                List<AcquireRequest> requests,
                LockTimes times,
                Duration poll,
                ObjLongConsumer<AcquireRequest> onRequest) {
            // Give all locks of the request the same task id. The deadlock detector then knows that the client releases
            // none of them while it waits for another one.
            String task = lease.key().session() + "." + number;
            this.requests =
                    requests.stream().map(request -> request.ofTask(task)).toList();
            this.times = times;
            this.onRequest = onRequest;
            long nowMicros = nowMicros();
            this.waitUntilMicros = nowMicros + times.waitMicros();
            this.pollUntilMicros = nowMicros + poll.toNanos() / 1_000;
            this.attempt = openParts().stream()
                    .mapToInt(part -> (int) ((part.request() - FIRST_PART_NUMBER) / MAX_LOCKS % MAX_ATTEMPTS))
                    .max()
                    .orElse(0);
        }

        Mono<List<LeaseReply>> run() {
            return Mono.defer(this::pass)
                    .flatMap(this::decide)
                    .repeat(() -> mustRepeat)
                    .last();
        }

        /**
         * Requests the locks in order, and stops at the first one that is not granted. This method is safe to repeat,
         * because requesting a lock that is already held only returns its status.
         */
        private Mono<List<LeaseReply>> pass() {
            LeaseReply ended = ended();
            return ended != null
                    ? Mono.just(List.of(ended))
                    : Flux.range(0, requests.size())
                            .concatMap(this::request)
                            .takeUntil(reply -> reply.status() != LeaseStatus.HELD)
                            .collectList();
        }

        private Mono<LeaseReply> request(int index) {
            AcquireRequest request = requests.get(index);
            long part = partNumber(number, attempt, index);
            // Check for a drain only before the first lock. A request that already holds one of its locks may go on to
            // acquire the others.
            if (index == 0) {
                lease.checkNotDraining(part);
            }
            onRequest.accept(request, part);
            long nowMicros = nowMicros();
            LockTimes left = new LockTimes(
                    times.waitMicros() == 0 ? 0 : Math.max(1, waitUntilMicros - nowMicros),
                    times.holdMicros(),
                    // Set the keep time only once all locks are held. Until then, a lock may have to be released
                    // because another one is busy, and it must then become free immediately.
                    isComplete ? times.keepMicros() : 0);
            return lease.acquire(part, request, left, poll(nowMicros))
                    .doOnNext(reply -> waitUntilMicros = Math.min(
                            waitUntilMicros, lease.engine().query(table -> table.waitUntilMicros(lease.key(), part))));
        }

        private long nowMicros() {
            return lease.clock().nowMicros();
        }

        private Duration poll(long nowMicros) {
            long micros = Math.max(0, pollUntilMicros - nowMicros);
            long extension = Math.max(times.holdMicros() / 3, MIN_EXTENSION.toNanos() / 1_000);
            return Duration.ofNanos(1_000 * (times.holdMicros() == 0 ? micros : Math.min(micros, extension)));
        }

        private Mono<List<LeaseReply>> decide(List<LeaseReply> replies) {
            LeaseReply ended = ended();
            LeaseReply last = ended == null ? replies.get(replies.size() - 1) : ended;
            mustRepeat = false;
            return switch (last.status()) {
                case HELD -> {
                    // Decide whether to request all locks once more. Doing so restarts their hold and keep times, and
                    // reveals whether one lock was lost while the request waited for another.
                    mustRepeat = !isComplete
                            && (times.holdMicros() > 0
                                    || times.keepMicros() > 0
                                    || openParts().size() < requests.size());
                    isComplete = true;
                    yield Mono.just(replies);
                }
                case WAITING -> {
                    mustRepeat = times.holdMicros() > 0 && nowMicros() < pollUntilMicros;
                    yield Mono.just(replies);
                }
                case NO_LEASE, LEASE_OVER, OTHER_REQUEST, UNKNOWN -> Mono.just(List.of(last));
                default ->
                    Flux.range(0, requests.size())
                            .concatMap(index -> release(partNumber(number, attempt, index)))
                            .collectList()
                            .map(ends -> List.of(afterRelease(ends, last)));
            };
        }

        /** Returns the status that explains the failure, and schedules another attempt if the cause was a deadlock. */
        private LeaseReply afterRelease(List<LeaseReply> ends, LeaseReply last) {
            for (LeaseReply end : ends) {
                if (end.refusal() != null
                        || end.status() == LeaseStatus.REVOKED
                        || end.status() == LeaseStatus.EXPIRED) {
                    mustRepeat = end.refusal() == Refusal.DEADLOCK && attempt + 1 < MAX_ATTEMPTS;
                    attempt += mustRepeat ? 1 : 0;
                    return end;
                }
            }
            return last;
        }

        /**
         * Checks whether the request must stop. Returns a final reply if the client has released the request, or if the
         * request number is already used for a single lock. Otherwise returns null.
         */
        private @Nullable LeaseReply ended() {
            LeaseKey key = lease.key();
            LeaseReply single = lease.engine().query(table -> table.lease(key, number));
            if (single != null) {
                return new LeaseReply(key.session(), number, LeaseStatus.OTHER_REQUEST, single.lock(), null, 0);
            }
            LeaseReply end = lease.engine().query(table -> table.endedRequest(key, number));
            // The lease can report a number as forgotten even if that number was never used. So unless the status is
            // RELEASED, treat the request as active while any of its locks is held or awaited.
            return end == null
                            || (end.status() != LeaseStatus.RELEASED
                                    && !openParts().isEmpty())
                    ? null
                    : new LeaseReply(key.session(), number, LeaseStatus.RELEASED, null, null, 0);
        }
    }
}
