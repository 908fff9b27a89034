package io.flomd.leaseapi;

import io.flomd.admission.Admission;
import io.flomd.admission.Verdict;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseHandle;
import io.flomd.engine.LockEngine;
import io.flomd.table.model.LeaseView;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Mono;

/** Opens, renews, shows and ends leases, for clients without a permanent connection. */
record LeaseHandlers(LockEngine engine, EngineClock clock, LeaseParameters parameters, Admission admission) {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);
    private static final String LEASE = "/lease";

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.post(LEASE, "openLease", "Open a lease, or renew an existing one")
                        .role(Role.CLIENT)
                        .header(LeaseParameters.SECRET_OR_NONE, LeaseParameters.STOP_TIME)
                        .body(parameters.ttl, LeaseParameters.NAME)
                        .problems(
                                ProblemType.LEASE_OVER,
                                ProblemType.TOO_MANY_LEASES,
                                ProblemType.NOT_READY,
                                ProblemType.NOT_CONFIRMED)
                        .answer(HttpStatus.CREATED, "The lease was created", LeaseModel.Lease.class)
                        .answer(HttpStatus.OK, "The lease already existed", LeaseModel.Lease.class)
                        .answersOnEventLoop(this::open),
                ofLease(ApiRoute.put(LEASE, "renewLease", "Renew the lease, but do not open it"))
                        .header(LeaseParameters.PROMISE, LeaseParameters.STOP_TIME)
                        .body()
                        .answer(HttpStatus.OK, "The lease was renewed", LeaseModel.Lease.class)
                        .answersOnEventLoop(this::renew),
                ofLease(ApiRoute.get(LEASE, "getLease", "Locks and waiting requests of the lease"))
                        .answer(HttpStatus.OK, "Locks and waiting requests", LeaseModel.LeaseContent.class)
                        .answersOnEventLoop(this::content),
                ofLease(ApiRoute.delete(LEASE, "endLease", "Close the lease and release its locks"))
                        .body()
                        .answer(HttpStatus.OK, "The lease has ended", LeaseModel.EndedLease.class)
                        .answersOnEventLoop(request -> LeaseCall.of(engine, clock, request)
                                .ask(LeaseHandle::end)
                                .map(LeaseResponses::ended)));
    }

    /** Adds the role, header and errors that all routes for an existing lease share. */
    static ApiRoute ofLease(ApiRoute route) {
        return route.role(Role.CLIENT)
                .header(LeaseParameters.SECRET)
                .problems(
                        ProblemType.NO_SUCH_LEASE,
                        ProblemType.LEASE_OVER,
                        ProblemType.NOT_READY,
                        ProblemType.NOT_CONFIRMED);
    }

    private Mono<ApiRoute.Reply> open(ApiRequest request) {
        String given = request.find(LeaseParameters.SECRET_OR_NONE).orElse(null);
        String made = given == null ? UUID.randomUUID().toString() : null;
        LeaseCall call = LeaseCall.of(engine, clock, request, given == null ? String.valueOf(made) : given);
        Verdict refusal = admission.ofOpening(call.subject(), call.key());
        if (refusal != null) {
            throw LeaseResponses.notAdmitted(refusal);
        }
        Duration ttl = request.find(parameters.ttl).orElse(null);
        return call.open(ttl == null ? DEFAULT_TTL : ttl, ttl != null)
                .map(reply -> LeaseResponses.lease(reply, made, call.lostLocks(), null));
    }

    private Mono<ApiRoute.Reply> renew(ApiRequest request) {
        LeaseCall call = LeaseCall.of(engine, clock, request);
        request.find(LeaseParameters.PROMISE)
                .filter(number -> number > 0)
                .ifPresent(number -> engine.endPromise(call.key().session(), number));
        return call.renew().flatMap(reply -> {
            LeaseView view = engine.query(table -> table.lease(call.key()));
            ApiRoute.Reply response = LeaseResponses.lease(reply, null, call.lostLocks(), view);
            return call.delivery().recordAll(view).thenReturn(response);
        });
    }

    private Mono<ApiRoute.Reply> content(ApiRequest request) {
        LeaseCall call = LeaseCall.of(engine, clock, request);
        // Renew the lease before reading it, because only the reply to a renewal distinguishes an expired lease from
        // one that never existed.
        return call.ask(LeaseHandle::renew).flatMap(reply -> {
            LeaseResponses.requireOpen(reply);
            LeaseView view = engine.query(table -> table.lease(call.key()));
            if (view == null) {
                throw ApiProblem.of(ProblemType.LEASE_OVER, "the lease has just ended");
            }
            return call.delivery()
                    .recordAll(view)
                    .thenReturn(new ApiRoute.Reply(HttpStatus.OK, new LeaseResponses(clock).content(view)));
        });
    }
}
