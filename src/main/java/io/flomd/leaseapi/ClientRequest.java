package io.flomd.leaseapi;

import io.flomd.engine.LockEngine;
import io.flomd.observability.MeterNames;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.LockView;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjLongConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A request of a lease, as its HTTP client has numbered it. From table level 4 on, this is one request in the lock
 * table. One that began below that level may be several, and only this class knows that {@link SeveralLocks} serves
 * those.
 */
public final class ClientRequest {
    private final LeaseCall lease;
    private final long number;
    private final SeveralLocks several;

    /** Submits a request. The result is one reply for each of its requests in the lock table. */
    interface Submitter {
        Mono<List<LeaseReply>> submit(LockTimes times, Duration poll, ObjLongConsumer<AcquireRequest> beforeSubmit);
    }

    /** How a request reaches the lock table. The table's level must support {@code submitted}. */
    record Plan(AcquireRequest submitted, Submitter submitter) {}

    ClientRequest(LeaseCall lease, long number) {
        this.lease = lease;
        this.number = number;
        this.several = new SeveralLocks(lease, number);
    }

    /** Converts a request number of the lock table to the number that the client chose. */
    public static long numberOf(long tableNumber) {
        return SeveralLocks.clientNumber(tableNumber);
    }

    /** Ends whatever the lock table has left of a request after one of its locks was revoked. */
    public static void completeRevocation(LockEngine engine, LockView.Holder lost, String reason) {
        SeveralLocks.revokeOthers(engine, lost, reason);
    }

    /** Returns the requests that the lease has lost, and releases what is left of them. */
    static Mono<List<LeaseModel.LostLock>> lost(LeaseCall lease) {
        List<LeaseReply> lost = lease.engine().query(table -> table.lostLocks(lease.key()));
        return Flux.fromIterable(lost)
                .map(LeaseReply::request)
                .filter(SeveralLocks::isPart)
                .map(ClientRequest::numberOf)
                .distinct()
                .concatMap(number -> new SeveralLocks(lease, number).release())
                .then(Mono.just(lost.stream()
                        .map(lock -> new LeaseModel.LostLock(
                                numberOf(lock.request()),
                                MeterNames.of(lock.status()),
                                lease.endReason(lock.request())))
                        .distinct()
                        .toList()));
    }

    Plan plan(AcquireRequest wanted) {
        if (several.isResponsibleFor(wanted)) {
            // Below the table level for options, the lease would mistake the generated request numbers for the client's
            // own.
            return new Plan(
                    wanted.locks().get(0).with(SeveralLocks.OPTIONS),
                    (times, poll, beforeSubmit) -> several.acquire(wanted.locks(), times, poll, beforeSubmit));
        }
        return new Plan(
                wanted,
                (times, poll, beforeSubmit) -> Mono.defer(() -> {
                    several.checkIsUnused();
                    beforeSubmit.accept(wanted, number);
                    return lease.acquire(number, wanted, lease.delivery().track(times), poll)
                            .map(List::of);
                }));
    }

    /** Releases the client's own number first, which stops a concurrent attempt from acquiring more locks. */
    Mono<LeaseReply> release() {
        return lease.ask(handle -> handle.release(number, false))
                .flatMap(reply -> several.hasParts()
                        ? several.release()
                                .map(parts -> parts.stream()
                                        .filter(part -> part.status() != LeaseStatus.RELEASED)
                                        .findFirst()
                                        .orElse(reply))
                        : Mono.just(reply));
    }
}
