package io.flomd.leaseapi;

import io.flomd.admission.Admission;
import io.flomd.admission.JobAnswers;
import io.flomd.admission.Verdict;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.observability.MeterNames;
import io.flomd.resource.JobMessage;
import io.flomd.resource.JobMessage.Step;
import io.flomd.resource.JobVerdict;
import io.flomd.table.model.JobAnswer;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.util.List;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Mono;

/**
 * Begins and ends the attempts of scheduled jobs. These routes do not renew the lease. They also answer if it has
 * ended, because only its holder knows the outcome of an attempt.
 */
record LeaseJobHandlers(LockEngine engine, EngineClock clock, Admission admission, JobAnswers answers) {
    private static final String REFUSES = "the server refuses the job: ";

    List<ApiRoute> routes() {
        return List.of(
                route(
                        Step.CHECK,
                        ApiRoute.post("/lease/job/check", "checkJob", "Ask whether the run of a scheduled job is due"),
                        "The state is due, late, running, succeeded, failed or overrun"),
                route(
                        Step.BEGIN,
                        ApiRoute.post(
                                "/lease/job/begin",
                                "beginJob",
                                "Begin an attempt while the lease holds the job's lock"),
                        "The work may run only if the state is started"),
                route(
                        Step.END,
                        ApiRoute.post("/lease/job/end", "endJob", "Report the outcome of an attempt")
                                .body(JobParameters.STATUS),
                        "The outcome is recorded"),
                route(
                        Step.CANCEL,
                        ApiRoute.post(
                                "/lease/job/cancel", "cancelJob", "Give back an attempt whose work has not started"),
                        "The attempt is given back"));
    }

    private ApiRoute route(Step step, ApiRoute route, String result) {
        return (step.isReport() ? route : route.problems(ProblemType.DENIED, ProblemType.AT_LIMIT, ProblemType.BUSY))
                .role(Role.CLIENT)
                .header(LeaseParameters.SECRET)
                .body(JobParameters.RESOURCE, JobParameters.PERIOD, JobParameters.RUN_ID, JobParameters.CALL)
                .body(JobParameters.BEGAN, JobParameters.ELAPSED, JobParameters.RETRIES, JobParameters.OVERDUE_AFTER)
                .body(JobParameters.OFFSETS)
                .problems(ProblemType.JOB_REFUSED, ProblemType.NOT_READY, ProblemType.NOT_CONFIRMED)
                .answer(HttpStatus.OK, result, LeaseModel.RunState.class)
                .answersOnEventLoop(request -> tell(step, request));
    }

    private Mono<ApiRoute.Reply> tell(Step step, ApiRequest request) {
        LeaseCall lease = LeaseCall.of(engine, clock, request);
        HttpJobCall call = new HttpJobCall(request);
        JobMessage message = call.message(step);
        Verdict refusal = admission.ofJob(lease.subject(), message);
        if (refusal != null) {
            throw LeaseResponses.notAdmitted(refusal);
        }
        JobAnswer early = answers.beforeSubmitting(message);
        if (early != null) {
            return Mono.just(respond(call, message, early));
        }
        long wallMillis = clock.wallMillis();
        return lease.ask(handle -> handle.tellJob(message, wallMillis)).map(reply -> {
            LeaseResponses.requireConfirmed(reply);
            return respond(call, message, answers.to(lease.key(), message, wallMillis));
        });
    }

    private static ApiRoute.Reply respond(HttpJobCall call, JobMessage message, JobAnswer answer) {
        JobVerdict verdict = answer.verdict();
        switch (verdict) {
            case REFUSED -> throw ApiProblem.of(ProblemType.JOB_REFUSED, REFUSES + answer.reason());
            case AT_LIMIT -> throw ApiProblem.of(ProblemType.AT_LIMIT, REFUSES + answer.reason());
            case PAUSED -> {
                return respondToPause(message, answer.reason() + " (" + answer.holder() + ")");
            }
            default -> {}
        }
        // A call that an outage has delayed must not take the lock from the callers of the next period.
        boolean isLate = message.step() == Step.CHECK && verdict == JobVerdict.DUE && call.isLate();
        return new ApiRoute.Reply(
                HttpStatus.OK,
                new LeaseModel.RunState(
                        isLate ? "late" : MeterNames.of(verdict),
                        message.run().toString(),
                        isLate
                                ? "the period ended before the run for " + message.run() + " could start"
                                : answer.reason(),
                        answer.holder(),
                        LeaseResponses.both(answer.warning(), verdict == JobVerdict.STARTED ? call.advice() : null),
                        null,
                        call.leftMillis(),
                        (verdict.meetsAttempt() && answer.retryInMillis() > 0) ? true : null));
    }

    /** Uses answers that a client needs no knowledge of pauses for: it skips a period, and fails for a run ID. */
    private static ApiRoute.Reply respondToPause(JobMessage message, String detail) {
        if (message.run().isNamed()) {
            throw ApiProblem.because(ProblemType.BUSY, MeterNames.of(JobVerdict.PAUSED), detail);
        }
        return new ApiRoute.Reply(
                HttpStatus.OK,
                new LeaseModel.RunState(
                        MeterNames.of(JobVerdict.RUNNING),
                        message.run().toString(),
                        detail,
                        null,
                        null,
                        true,
                        null,
                        null));
    }
}
