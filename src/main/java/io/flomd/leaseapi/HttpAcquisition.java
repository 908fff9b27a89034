package io.flomd.leaseapi;

import io.flomd.admission.Admission;
import io.flomd.admission.GrantWarnings;
import io.flomd.admission.Verdict;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.leaseapi.TakeOverAudit.TakeOver;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect.LeaseReply;
import io.flomd.table.model.LockTimes;
import io.flomd.table.model.Obstacle;
import io.flomd.text.TimeWithUnit;
import io.flomd.text.Traceparent;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ConcurrencyLimit;
import io.flomd.web.ProblemType;
import java.time.Duration;
import java.util.List;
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
    private final Admission.LeaseTerms terms;
    private final LeaseCall call;
    private final LockEngine engine;

    /** Warning that the lease lives longer than the request asks, or null. */
    private @Nullable String ttlWarning;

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
        this.wanted = reader.acquireRequest(resources.names(), takeOver != null, reason)
                .ofTask(takeOver == null ? request.find(LeaseParameters.OWNER).orElse(null) : null);
        this.call = LeaseCall.of(engine, clock, request);
        this.terms = reader.terms(call.key(), number);
    }

    /** @param polls limits how many HTTP requests may wait for a lock at the same time */
    Mono<ApiRoute.Reply> run(Admission admission, ConcurrencyLimit polls) {
        LockTimes times = call.delivery().track(admit(admission));
        Duration maxPoll = request.find(LeaseParameters.POLL).orElse(DEFAULT_POLL);
        Duration poll = takeOver == null && wanted.mayWait() ? maxPoll : Duration.ZERO;
        Mono<LeaseReply> submitted = Mono.defer(() -> {
            StoredParts.requireNone(call, number);
            traceAndAudit();
            return call.acquire(number, wanted, times, poll);
        });
        // A takeover waits for the holders to stop, even without a wait time. It polls only then, so that it can
        // revoke a lock although that lock's waiters have used up all polls.
        Mono<LeaseReply> reply = limited(submitted, poll, polls)
                .flatMap(first -> takeOver != null && awaitsStop(first) && !maxPoll.isZero()
                        ? limited(call.acquire(number, wanted, times, maxPoll), maxPoll, polls)
                        : Mono.just(first));
        return request.find(parameters.ttl)
                .map(ttl -> openLease(ttl).then(reply))
                .orElse(reply)
                .map(this::respond);
    }

    /**
     * Returns the times of the request.
     *
     * @throws ApiProblem if the request is not admitted
     */
    private LockTimes admit(Admission admission) {
        Verdict verdict = admission.ofLease(call.subject(), wanted, terms);
        if (verdict instanceof Verdict.Admitted admitted) {
            return admitted.times();
        }
        throw LeaseResponses.notAdmitted(verdict);
    }

    private static Mono<LeaseReply> limited(Mono<LeaseReply> reply, Duration poll, ConcurrencyLimit polls) {
        return poll.isZero() ? reply : polls.limit(reply.flux()).singleOrEmpty();
    }

    /** Whether the reply concerns a takeover that waits for the former holders to stop. */
    private static boolean awaitsStop(LeaseReply reply) {
        return reply.status() == LeaseStatus.WAITING
                && reply.locks().get(0).options().takesOver();
    }

    /** Records traces and audit information. It must run before the request is submitted to the engine. */
    private void traceAndAudit() {
        String traceparent =
                Traceparent.orNull(request.find(LeaseParameters.TRACEPARENT).orElse(null));
        settings.traces().onLeaseRequest(call.info(), call.key().session(), number, wanted, traceparent);
        if (takeOver != null) {
            takeOver.expect(call.key().session(), number);
        }
    }

    /** Opens or renews the lease. It never shortens the time to live, because the lease's other locks rely on it. */
    private Mono<Void> openLease(Duration ttl) {
        return call.open(ttl, false)
                .doOnNext(reply -> {
                    LeaseResponses.requireOpen(reply);
                    long millis = reply.leftMicros() / 1_000;
                    if (millis > ttl.toMillis()) {
                        ttlWarning = "the lease keeps its longer ttl of " + TimeWithUnit.of(millis)
                                + "; hold limits one lock, and POST /lease shortens the lease";
                    }
                })
                .then();
    }

    private ApiRoute.Reply respond(LeaseReply reply) {
        if (reply.status() == LeaseStatus.HELD) {
            List<LeasedLock> locks = reply.locks();
            String ofGrant =
                    new GrantWarnings(engine, settings.access(), call.subject()).of(reply.session(), number, locks);
            return LeaseResponses.held(
                    locks, reply, LeaseResponses.both(LeaseResponses.both(resources.warning(), ofGrant), ttlWarning));
        } else if (reply.status() == LeaseStatus.UNKNOWN) {
            // The client will retry at another node, so its traces on this node end here.
            settings.traces().onSessionEnded(reply.session());
        }
        Obstacle obstacle = engine.query(table -> table.obstacle(wanted, reply.session()::equals));
        if (reply.status() != LeaseStatus.WAITING) {
            throw LeaseResponses.failed(reply, wanted, obstacle, call.endReason(reply.request()));
        } else if (takeOver != null && !awaitsStop(reply)) {
            throw ApiProblem.of(
                    ProblemType.OTHER_REQUEST,
                    "request " + number + " of this lease is still waiting; use a higher request number");
        }
        return new LeaseResponses(call.clock()).waiting(reply, obstacle, resources.warning());
    }
}
