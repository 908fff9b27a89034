package io.flomd.leaseapi;

import static io.flomd.leaseapi.LeaseHandlers.ofLease;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseBounds;
import io.flomd.engine.LockEngine;
import io.flomd.engine.OtherPool;
import io.flomd.leaseapi.TakeOverAudit.TakeOver;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.AcquireOptions;
import io.flomd.table.AcquireRequest;
import io.flomd.table.Compound;
import io.flomd.table.LeaseStatus;
import io.flomd.table.LockEffect.LeaseReply;
import io.flomd.table.LockTimes;
import io.flomd.table.Obstacle;
import io.flomd.table.Parent;
import io.flomd.table.RequestPart;
import io.flomd.table.SessionInfo;
import io.flomd.text.Traceparent;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ConcurrencyLimit;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Acquires and releases the locks of leases. */
record LeaseLockHandlers(
        LockEngine engine,
        EngineClock clock,
        LeaseSettings settings,
        LeaseParameters parameters,
        ConcurrencyLimit polls,
        TakeOverAudit audit) {
    private static final Duration USUAL_POLL = Duration.ofSeconds(25);
    private static final String LOCK = "/lease/locks/{number}";

    List<ApiRoute> routes() {
        return List.of(
                acquiring(
                                ApiRoute.put(
                                        LOCK, "acquireLeaseLock", "Acquire a lock, or return it if the lease has it"),
                                LeaseParameters.REASON)
                        .body(LeaseParameters.UNDER, LeaseParameters.KIND)
                        .answersDirectly(request -> acquire(
                                request,
                                null,
                                request.find(LeaseParameters.REASON).orElse(null))),
                acquiring(
                                ApiRoute.put(
                                        LOCK + "/take-over",
                                        "takeLeaseLockOver",
                                        "Acquire a lock at once, and revoke it from its holders"),
                                LeaseParameters.REQUIRED_REASON)
                        .body(LeaseParameters.KIND)
                        .role(Role.OPERATOR)
                        .answersDirectly(this::takeOver),
                ofLease(ApiRoute.delete(LOCK, "releaseLeaseLock", "Release the lock, or stop waiting for it"))
                        .takes(LeaseParameters.NUMBER)
                        .body()
                        .answer(HttpStatus.OK, "The lease no longer has the lock", LeaseModel.ReturnedLock.class)
                        .answersDirectly(this::release));
    }

    private ApiRoute acquiring(ApiRoute route, ApiParameter<String> reason) {
        return ofLease(route)
                .takes(LeaseParameters.NUMBER)
                .header(LeaseParameters.TRACEPARENT)
                .body(LeaseParameters.RESOURCE, LeaseParameters.MODE, LeaseParameters.QUANTITY)
                .body(LeaseParameters.ELEMENT, LeaseParameters.PRIORITY, LeaseParameters.GROUP, reason)
                .body(parameters.wait, parameters.hold, parameters.keep, LeaseParameters.LIFESPAN, LeaseParameters.POLL)
                .body(parameters.ttl, LeaseParameters.NAME)
                .problems(
                        ProblemType.DENIED,
                        ProblemType.BUSY,
                        ProblemType.OTHER_REQUEST,
                        ProblemType.REQUEST_OVER,
                        ProblemType.TOO_MANY_LEASES,
                        ProblemType.TOO_MANY_POLLS)
                .answer(HttpStatus.OK, "The lease has the lock", LeaseModel.LeasedLock.class)
                .answer(
                        HttpStatus.ACCEPTED,
                        "The request waits in the queue: send it again",
                        LeaseModel.AwaitedLock.class);
    }

    private Mono<ApiRoute.Reply> release(ApiRequest request) {
        long number = request.get(LeaseParameters.NUMBER);
        LeaseCall call = LeaseCall.of(engine, clock, request);
        // Ends the number first, so that a request for several locks that is under way takes no more of them.
        return call.ask(handle -> handle.release(number, false))
                .flatMap(reply -> call.severalLocks(number)
                        .release()
                        .map(parts -> LeaseResponses.released(parts.stream()
                                .filter(part -> part.status() != LeaseStatus.RELEASED)
                                .findFirst()
                                .orElse(reply))));
    }

    private Mono<ApiRoute.Reply> takeOver(ApiRequest request) {
        String reason = request.get(LeaseParameters.REQUIRED_REASON);
        String signedReason = request.caller().signedReason(reason);
        return audit.prepareTakeOver(LeaseResources.of(request).names(), request.caller(), reason)
                .publishOn(Schedulers.fromExecutor(request.channel().eventLoop()))
                .flatMap(takeOver -> acquire(request, takeOver, signedReason)
                        .doFinally(end -> takeOver.holders()
                                .forEach(holder -> SeveralLocks.revokeOthers(engine, holder, signedReason))));
    }

    /** @param takeOver null unless the request revokes the locks of the current holders */
    private Mono<ApiRoute.Reply> acquire(ApiRequest request, @Nullable TakeOver takeOver, @Nullable String reason) {
        long number = request.get(LeaseParameters.NUMBER);
        LeaseResources resources = LeaseResources.of(request);
        AcquireRequest wanted = requestOf(request, resources.names(), takeOver != null, reason);
        LockTimes times = timesOf(request, resources.names());
        LeaseCall call = LeaseCall.of(engine, clock, request);
        call.checkIsAccepted(0);
        boolean isLoop = call.severalLocks(number).isResponsibleFor(wanted);
        check(call, wanted, isLoop);
        SessionInfo info = call.info();
        String traceparent =
                Traceparent.orNull(request.find(LeaseParameters.TRACEPARENT).orElse(null));
        ObjLongConsumer<AcquireRequest> onRequest = (one, requestNumber) -> {
            settings.traces().onLeaseRequest(info, call.key().session(), requestNumber, one, traceparent);
            if (takeOver != null) {
                takeOver.expect(call.key().session(), requestNumber);
            }
        };
        Duration maxPoll = request.find(LeaseParameters.POLL).orElse(USUAL_POLL);
        Duration poll = times.waitMicros() > 0 ? maxPoll : Duration.ZERO;
        Mono<List<LeaseReply>> command = isLoop
                ? call.severalLocks(number).acquire(wanted.locks(), times, poll, onRequest)
                : acquire(call, number, wanted, times, poll, onRequest).map(List::of);
        Mono<List<LeaseReply>> answer =
                poll.isZero() ? command : polls.limit(command.flux()).singleOrEmpty();
        return open(call, number).then(answer).map(replies -> respond(call, wanted, replies, resources.warning()));
    }

    /** Opens the lease if the request has a time to live. A repeated request may be late, so it never shortens that. */
    private Mono<ApiRoute.Reply> open(LeaseCall call, long number) {
        Duration ttl = call.request().find(parameters.ttl).orElse(null);
        return ttl == null
                ? Mono.empty()
                : call.open(ttl, !engine.query(table -> table.knowsLease(call.key(), number)))
                        .map(opened -> LeaseResponses.lease(opened, null, List.of()));
    }

    /**
     * @param replies one, or one for each lock that {@link SeveralLocks} has requested
     * @param warning about the names of the request, or null
     */
    private ApiRoute.Reply respond(
            LeaseCall call, AcquireRequest wanted, List<LeaseReply> replies, @Nullable String warning) {
        LeaseReply last = replies.get(replies.size() - 1);
        if (last.status() == LeaseStatus.HELD) {
            return LeaseResponses.held(
                    replies.stream().flatMap(reply -> reply.locks().stream()).toList(),
                    last,
                    warning,
                    name -> OtherPool.warning(
                            name, engine, other -> settings.access().maySee(call.subject(), other)));
        } else if (last.status() == LeaseStatus.UNKNOWN) {
            // The client continues at another node.
            settings.traces().onSessionEnded(last.session());
        }
        Obstacle obstacle = engine.query(table -> table.obstacle(wanted, last.session()::equals));
        if (last.status() != LeaseStatus.WAITING) {
            throw LeaseResponses.failed(last, wanted, obstacle, call.endReason(last.request()));
        } else if (wanted.options().takesOver()
                && !last.locks().get(0).options().takesOver()) {
            throw ApiProblem.of(
                    ProblemType.OTHER_REQUEST,
                    "request " + SeveralLocks.clientNumber(last.request())
                            + " of this lease waits for its turn; take a greater number");
        }
        return new LeaseResponses(clock).waiting(last, obstacle, warning);
    }

    private static Mono<LeaseReply> acquire(
            LeaseCall call,
            long number,
            AcquireRequest wanted,
            LockTimes times,
            Duration poll,
            ObjLongConsumer<AcquireRequest> onRequest) {
        return Mono.defer(() -> {
            call.checkIsAccepted(number);
            call.severalLocks(number).checkIsUnused();
            onRequest.accept(wanted, number);
            return call.acquire(number, wanted, times, poll);
        });
    }

    /** @throws ApiProblem if an access rule denies the request, or if the lock table is too old for it */
    private void check(LeaseCall call, AcquireRequest wanted, boolean isLoop) {
        AcquireOptions options = wanted.options();
        for (AcquireRequest lock : wanted.locks()) {
            if (!settings.access().allowsLock(call.subject(), lock)) {
                throw ApiProblem.of(
                        ProblemType.DENIED,
                        "an access rule denies " + lock.resource() + " in mode " + lock.mode()
                                + (options.priority() == 0 ? "" : ", or the priority")
                                + (options.group() == null ? "" : ", or the group"));
            }
        }
        // Below table level 3, a lease would also take the numbers of several locks for its last ones.
        String why = engine.whyUnsupported(isLoop ? wanted.locks().get(0).with(SeveralLocks.OPTIONS) : wanted);
        if (why != null) {
            throw ApiProblem.of(ProblemType.NOT_READY, why);
        }
    }

    /** @throws ApiProblem if the parameters do not fit together */
    private AcquireRequest requestOf(
            ApiRequest request, List<ResourceName> names, boolean takesOver, @Nullable String reason) {
        List<Parent> parents = takesOver || request.find(LeaseParameters.UNDER).isEmpty()
                ? List.of()
                : request.getAll(LeaseParameters.UNDER);
        checkSeparate(names);
        AcquireOptions options = new AcquireOptions(
                request.find(LeaseParameters.PRIORITY).orElse(0L).intValue(),
                request.find(LeaseParameters.GROUP).orElse(null),
                request.find(LeaseParameters.ELEMENT).orElse(null),
                reason,
                takesOver);
        checkElement(options.element(), names);
        AcquireRequest first = lockOf(request, names.get(0)).with(options);
        if (names.size() == 1 && parents.isEmpty()) {
            return first;
        } else if (parents.size() > 1 && parents.size() != names.size()) {
            throw ApiProblem.parameter(
                    "under", parents.size() + " values", "one for all resources, or one for each of them");
        }
        List<RequestPart> parts = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            Parent parent = parents.isEmpty() ? null : parents.get(i % parents.size());
            parts.add(RequestPart.of(lockOf(request, names.get(i)).with(options), parent));
        }
        return AcquireRequest.of(new Compound(parts), first.mayWait(), null, options);
    }

    /** @throws ApiProblem if a lock is named twice or contains another one */
    private static void checkSeparate(List<ResourceName> names) {
        for (int i = 0; i < names.size(); i++) {
            for (int j = 0; j < names.size(); j++) {
                if (i != j && names.get(j).isSameOrBelow(names.get(i))) {
                    String outer = names.get(i).text();
                    String inner = names.get(j).text();
                    throw ApiProblem.of(
                            ProblemType.BAD_PARAMETER,
                            "resource",
                            inner,
                            outer.equals(inner)
                                    ? "resource: '" + inner + "' is there twice; write it once"
                                    : "resource: '" + outer + "' contains '" + inner + "'; write only '" + outer + "'");
                }
            }
        }
    }

    private AcquireRequest lockOf(ApiRequest request, ResourceName name) {
        return new AcquireRequest(
                name,
                request.find(LeaseParameters.MODE).orElse(LockMode.EX),
                request.find(LeaseParameters.QUANTITY).orElse(1L).intValue(),
                !request.find(parameters.wait).orElse(Duration.ZERO).isZero(),
                true,
                (int) request.find(LeaseParameters.LIFESPAN)
                        .orElse(Duration.ZERO)
                        .toMillis());
    }

    private static void checkElement(@Nullable String element, List<ResourceName> names) {
        for (ResourceName name : names) {
            if (element != null
                    && !(name.type() == ResourceType.SET
                            && List.of(name.body().split("\\.")).contains(element))) {
                throw ApiProblem.parameter("element", element, "an element of the set that resource names");
            }
        }
    }

    private LockTimes timesOf(ApiRequest request, List<ResourceName> names) {
        Duration keep = request.find(parameters.keep).orElse(Duration.ZERO);
        Duration hold = request.find(parameters.hold).orElse(Duration.ZERO);
        for (ResourceName name : names) {
            String instead = LeaseBounds.allowedKeep(keep.toMillis(), hold.toMillis(), name);
            if (instead != null) {
                throw ApiProblem.parameter("keep", keep.toMillis() + "ms", instead);
            }
        }
        return new LockTimes(micros(request.find(parameters.wait).orElse(Duration.ZERO)), micros(hold), micros(keep));
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }
}
