package io.flomd.leaseapi;

import io.flomd.engine.LockEngine;
import io.flomd.table.model.Delivery;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.LockTimes;
import io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Records the {@link Delivery} of grants in the lock table, so that it counts at every node and after a restart. A
 * route must do this before it reveals a grant. The table itself records the reply to a lock request.
 */
record GrantDelivery(LockEngine engine, LeaseKey key, EventLoop loop) {
    /** Makes the keep time depend on the delivery. */
    LockTimes track(LockTimes times) {
        return times.keepMicros() > 0 ? times.with(Delivery.PENDING) : times;
    }

    /** Records that the client receives all grants in this view. */
    Mono<Void> recordAll(@Nullable LeaseView view) {
        return view == null
                ? Mono.empty()
                : Flux.fromIterable(view.requests())
                        .filter(request -> request.status() == LeaseStatus.HELD)
                        .flatMap(request -> record(request.request(), Delivery.RECEIVED))
                        .then();
    }

    /** Fails if the lease has ended or the cluster has not confirmed the record. */
    Mono<Void> record(long number, Delivery delivery) {
        if (engine.query(table -> table.delivery(key, number)).compareTo(delivery) >= 0) {
            return Mono.empty();
        }
        return LeaseLongPoll.ask(engine, key, loop, handle -> handle.deliver(number, delivery))
                .doOnNext(LeaseResponses::requireOpen)
                .then();
    }
}
