package io.flomd.leaseapi;

import io.flomd.admission.Admission;
import io.flomd.admission.JobAnswers;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRoute;
import io.flomd.web.ConcurrencyLimit;
import io.flomd.web.HttpEvent;
import io.flomd.web.ProblemType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Creates the routes below {@code /api/v1/lease}. */
public final class LeaseApi {
    private LeaseApi() {}

    public static List<ApiRoute> routes(
            LockEngine engine,
            EngineClock clock,
            LeaseSettings settings,
            TakeOverAudit audit,
            Consumer<HttpEvent> listener) {
        ConcurrencyLimit polls = new ConcurrencyLimit(settings.maxPolls(), () -> {
            listener.accept(HttpEvent.TOO_MANY_POLLS);
            return ApiProblem.of(
                    ProblemType.TOO_MANY_POLLS,
                    "flom.lease.max-polls = " + settings.maxPolls()
                            + ": too many clients are waiting for a response; try again, the request keeps its position in the queue");
        });
        LeaseParameters parameters = new LeaseParameters(settings.bounds());
        Admission admission = new Admission(engine, settings.access(), settings.bounds());
        List<ApiRoute> routes = new ArrayList<>(new LeaseHandlers(engine, clock, parameters, admission).routes());
        routes.addAll(new LeaseLockHandlers(engine, clock, settings, admission, parameters, polls, audit).routes());
        StreamLimit streams =
                new StreamLimit(engine, settings.maxStreams(), () -> listener.accept(HttpEvent.TOO_MANY_LEASE_STREAMS));
        routes.add(new LeaseEvents(engine, settings.bounds(), streams).route());
        JobAnswers jobs = new JobAnswers(engine, () -> listener.accept(HttpEvent.TOO_MANY_JOBS));
        routes.addAll(new LeaseJobHandlers(engine, clock, admission, jobs).routes());
        return routes;
    }
}
