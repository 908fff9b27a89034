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
import io.flomd.table.model.SessionInfo;
import io.flomd.text.TimeWithUnit;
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
        ClientRequest.Plan plan = new ClientRequest(call, number).plan(wanted);
        LockTimes times = admit(admission, plan.submitted());
        Duration maxPoll = request.find(LeaseParameters.POLL).orElse(DEFAULT_POLL);
        Duration poll = wanted.mayWait() ? maxPoll : Duration.ZERO;
        Mono<List<LeaseReply>> submitted = plan.submitter().submit(times, poll, traceAndAudit());
        Mono<List<LeaseReply>> replies =
                poll.isZero() ? submitted : polls.limit(submitted.flux()).singleOrEmpty();
        return request.find(parameters.ttl)
                .map(ttl -> openLease(ttl).then(replies))
                .orElse(replies)
                .map(this::respond);
    }

    /**
     * Returns the times of the request.
     *
     * @throws ApiProblem if the request is not admitted
     */
    private LockTimes admit(Admission admission, AcquireRequest submitted) {
        Verdict verdict = admission.ofLease(call.subject(), wanted, submitted, terms);
        if (verdict instanceof Verdict.Admitted admitted) {
            return admitted.times();
        }
        throw LeaseResponses.notAdmitted(verdict);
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

    private ApiRoute.Reply respond(List<LeaseReply> replies) {
        LeaseReply last = replies.get(replies.size() - 1);
        if (last.status() == LeaseStatus.HELD) {
            List<LeasedLock> locks =
                    replies.stream().flatMap(reply -> reply.locks().stream()).toList();
            String ofGrant =
                    new GrantWarnings(engine, settings.access(), call.subject()).of(last.session(), number, locks);
            return LeaseResponses.held(
                    locks, last, LeaseResponses.both(LeaseResponses.both(resources.warning(), ofGrant), ttlWarning));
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
                    "request " + ClientRequest.numberOf(last.request())
                            + " of this lease is still waiting; use a higher request number");
        }
        return new LeaseResponses(call.clock()).waiting(last, obstacle, resources.warning());
    }
}
