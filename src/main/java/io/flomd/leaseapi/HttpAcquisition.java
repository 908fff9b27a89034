package io.flomd.leaseapi;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.engine.OtherPool;
import io.flomd.leaseapi.TakeOverAudit.TakeOver;
import io.flomd.table.AcquireOptions;
import io.flomd.table.AcquireRequest;
import io.flomd.table.LeaseStatus;
import io.flomd.table.LockEffect.LeaseReply;
import io.flomd.table.LockTimes;
import io.flomd.table.Obstacle;
import io.flomd.table.SessionInfo;
import io.flomd.text.Traceparent;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ConcurrencyLimit;
import io.flomd.web.ProblemType;
import java.time.Duration;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Serves one HTTP request to acquire locks for a lease. It validates the request, opens the lease if the client has
 * sent a time to live, submits the lock request to the engine, and converts the outcome to a response.
 *
 * <p>Clients repeat a request until it is granted, so every step is idempotent. Runs on the event loop of the client's
 * connection.
 */
final class HttpAcquisition {
    private static final Duration DEFAULT_POLL = Duration.ofSeconds(25);

    private final LeaseSettings settings;
    private final LeaseParameters parameters;
    private final ApiRequest request;
    private final @Nullable TakeOver takeOver;
    private final long number;
    private final LeaseResources resources;
    private final AcquireRequest wanted;
    private final LockTimes times;
    private final LeaseCall call;
    private final LockEngine engine;

    /**
     * @param takeOver null unless the request revokes the locks of the current holders
     * @param reason purpose of the lock, as other clients see it; null for none
     * @throws ApiProblem if a parameter is invalid
     */
    HttpAcquisition(
            LockEngine engine,
            EngineClock clock,
            LeaseSettings settings,
            LeaseParameters parameters,
            ApiRequest request,
            @Nullable TakeOver takeOver,
            @Nullable String reason) {
        this.engine = engine;
        this.settings = settings;
        this.parameters = parameters;
        this.request = request;
        this.takeOver = takeOver;
        this.number = request.get(LeaseParameters.NUMBER);
        this.resources = LeaseResources.of(request);
        LockRequestReader reader = new LockRequestReader(parameters, request);
        this.wanted = reader.acquireRequest(resources.names(), takeOver != null, reason);
        this.times = reader.times(resources.names());
        this.call = LeaseCall.of(engine, clock, request);
    }

    /** @param polls limits how many HTTP requests may wait for a lock at the same time */
    Mono<ApiRoute.Reply> run(ConcurrencyLimit polls) {
        call.checkNotDraining(0);
        boolean isSequential = call.severalLocks(number).isResponsibleFor(wanted);
        checkAccess();
        checkTableLevel(isSequential);

        ObjLongConsumer<AcquireRequest> beforeSubmit = traceAndAudit();
        Duration maxPoll = request.find(LeaseParameters.POLL).orElse(DEFAULT_POLL);
        Duration poll = times.waitMicros() > 0 ? maxPoll : Duration.ZERO;
        Mono<List<LeaseReply>> submitted = isSequential
                ? call.severalLocks(number).acquire(wanted.locks(), times, poll, beforeSubmit)
                : submit(poll, beforeSubmit).map(List::of);
        Mono<List<LeaseReply>> replies =
                poll.isZero() ? submitted : polls.limit(submitted.flux()).singleOrEmpty();
        return openLeaseIfRequested().then(replies).map(this::respond);
    }

    /** @throws ApiProblem if an access rule denies one of the locks */
    private void checkAccess() {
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
    }

    /**
     * @throws ApiProblem if the request needs a feature that the cluster's table level (its feature version) does not
     *     include yet
     */
    private void checkTableLevel(boolean isSequential) {
        // If SeveralLocks will serve the request, check for table level 3, which requests with options need too. Below
        // that level, the lease would mistake the very high request numbers that SeveralLocks generates for the
        // client's own latest request numbers.
        String why = engine.whyUnsupported(isSequential ? wanted.locks().get(0).with(SeveralLocks.OPTIONS) : wanted);
        if (why != null) {
            throw ApiProblem.of(ProblemType.NOT_READY, why);
        }
    }

    /**
     * Returns an action that records traces and audit information. The action must run before each lock request is
     * submitted to the engine, and it receives that request and its number.
     */
    private ObjLongConsumer<AcquireRequest> traceAndAudit() {
        SessionInfo client = call.info();
        String traceparent =
                Traceparent.orNull(request.find(LeaseParameters.TRACEPARENT).orElse(null));
        return (submitted, submittedNumber) -> {
            settings.traces().onLeaseRequest(client, call.key().session(), submittedNumber, submitted, traceparent);
            if (takeOver != null) {
                takeOver.expect(call.key().session(), submittedNumber);
            }
        };
    }

    /**
     * Opens or renews the lease if the request specifies a time to live. If the request repeats an earlier one, it
     * cannot shorten the lease's time to live, because a repeated request may arrive late.
     */
    private Mono<Void> openLeaseIfRequested() {
        Duration ttl = request.find(parameters.ttl).orElse(null);
        if (ttl == null) {
            return Mono.empty();
        }
        boolean isRepeated = engine.query(table -> table.knowsLease(call.key(), number));
        return call.open(ttl, !isRepeated).doOnNext(LeaseResponses::requireOpen).then();
    }

    private Mono<LeaseReply> submit(Duration poll, ObjLongConsumer<AcquireRequest> beforeSubmit) {
        return Mono.defer(() -> {
            call.checkNotDraining(number);
            call.severalLocks(number).checkIsUnused();
            beforeSubmit.accept(wanted, number);
            return call.acquire(number, wanted, times, poll);
        });
    }

    /** @param replies one reply, or one for each lock that {@link SeveralLocks} has requested */
    private ApiRoute.Reply respond(List<LeaseReply> replies) {
        LeaseReply last = replies.get(replies.size() - 1);
        if (last.status() == LeaseStatus.HELD) {
            return LeaseResponses.held(
                    replies.stream().flatMap(reply -> reply.locks().stream()).toList(),
                    last,
                    resources.warning(),
                    name -> OtherPool.warning(
                            name, engine, other -> settings.access().maySee(call.subject(), other)));
        } else if (last.status() == LeaseStatus.UNKNOWN) {
            // The client will retry at another node, so its traces on this node end here.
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
                            + " of this lease is still waiting; use a higher request number");
        }
        return new LeaseResponses(call.clock()).waiting(last, obstacle, resources.warning());
    }
}
