package io.flomd.leaseapi;

import io.flomd.access.AccessSubject;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LeaseSecret;
import io.flomd.engine.LockEngine;
import io.flomd.observability.MeterNames;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.StopTime;
import io.flomd.web.ApiRequest;
import io.flomd.web.credential.Caller;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Sends commands to a lease on behalf of one HTTP request. The secret in the request's header identifies the lease. */
record LeaseCall(LockEngine engine, EngineClock clock, ApiRequest request, LeaseKey key) {
    static LeaseCall of(LockEngine engine, EngineClock clock, ApiRequest request) {
        return of(engine, clock, request, request.get(LeaseParameters.SECRET));
    }

    static LeaseCall of(LockEngine engine, EngineClock clock, ApiRequest request, String secret) {
        return new LeaseCall(engine, clock, request, LeaseSecret.keyOf(secret));
    }

    EventLoop loop() {
        return request.channel().eventLoop();
    }

    GrantDelivery delivery() {
        return new GrantDelivery(engine, key, loop());
    }

    SessionInfo info() {
        Caller caller = request.caller();
        return new SessionInfo(
                "http",
                caller.peerAddress(),
                null,
                caller.isKnown() ? caller.name() : null,
                request.find(LeaseParameters.NAME).orElse(null),
                clock.nowMicros());
    }

    AccessSubject subject() {
        return subjectOf(request);
    }

    static AccessSubject subjectOf(ApiRequest request) {
        Caller caller = request.caller();
        return new AccessSubject(
                NetUtil.createInetAddressFromIpAddressString(caller.address()),
                false,
                caller.isKnown() ? List.of(caller.name()) : List.of(),
                caller.token());
    }

    Mono<LeaseReply> ask(Consumer<LeaseHandle> command) {
        return LeaseLongPoll.ask(engine, key, loop(), command);
    }

    Mono<LeaseReply> open(Duration ttl, boolean shortens) {
        SessionInfo info = info();
        Runnable statement = stopTimeStatement();
        return ask(handle -> {
            if (shortens) {
                handle.openOrShorten(info, ttl);
            } else {
                handle.open(info, ttl);
            }
            statement.run();
        });
    }

    Mono<LeaseReply> renew() {
        return ask(afterStopTime(LeaseHandle::renew));
    }

    /**
     * Returns the action that records the request's stop time, unless the table has it. Clients repeat the header, so a
     * table level without stop times needs no retry.
     *
     * @throws io.flomd.web.ApiProblem if the header is invalid
     */
    private Runnable stopTimeStatement() {
        Duration time = request.find(LeaseParameters.STOP_TIME).orElse(null);
        return time == null
                ? () -> {}
                : () -> engine.stateStopTime(key.session(), StopTime.ofMillis(time.toMillis(), false));
    }

    private Consumer<LeaseHandle> afterStopTime(Consumer<LeaseHandle> command) {
        Runnable statement = stopTimeStatement();
        return handle -> {
            statement.run();
            command.accept(handle);
        };
    }

    List<LeaseModel.LostLock> lostLocks() {
        return engine.query(table -> table.lostLocks(key)).stream()
                .map(lock -> new LeaseModel.LostLock(
                        StoredParts.clientNumber(lock.request()),
                        MeterNames.of(lock.status()),
                        endReason(lock.request())))
                .toList();
    }

    /** Returns why a request was refused or lost; null if that is unknown. */
    @Nullable
    String endReason(long number) {
        return engine.query(table -> table.endReason(key, number));
    }

    /**
     * Requests the lock. If the same request was sent before, only asks for its status. If the request has to wait, the
     * reply is delayed until the wait ends, but for at most {@code poll}.
     */
    Mono<LeaseReply> acquire(long number, AcquireRequest wanted, LockTimes times, Duration poll) {
        return LeaseLongPoll.ask(
                engine, key, loop(), number, poll, afterStopTime(handle -> handle.acquire(number, wanted, times)));
    }
}
