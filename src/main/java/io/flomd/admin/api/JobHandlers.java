package io.flomd.admin.api;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.LockCommand;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Shows the recent runs of scheduled jobs, and forgets retired jobs. */
record JobHandlers(LockEngine engine, EngineClock clock, AuditLog audit) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long DEFAULT_LIMIT = 100;
    private static final ApiParameter<Long> LIMIT =
            ApiParameter.number("limit", "Maximum number of jobs, 100 by default", 1, 500);
    private static final ApiParameter<Boolean> FAILING = ApiParameter.choice(
            "failing", "Only jobs that have failed or are overdue; if false, only the others", List.of(true, false));
    private static final ApiParameter<ResourceName> CURSOR = new ApiParameter<>(
            "cursor",
            "Where the page begins",
            "the value of next in the previous page",
            false,
            ApiParameter.schema("string"),
            ResourceName::ofBytesAsText);

    List<ApiRoute> routes() {
        return List.of(
                ApiRoute.get("/jobs", "listJobs", "Scheduled jobs with their recent runs, by name")
                        .role(Role.READER)
                        .takes(FAILING, CURSOR, LIMIT)
                        .answers(JobModel.JobPage.class, this::list),
                ApiRoute.get("/jobs/{name}", "getJob", "A scheduled job with its recent runs")
                        .problems(ProblemType.NO_SUCH_JOB)
                        .role(Role.READER)
                        .takes(ResourceFilter.NAME)
                        .answers(JobModel.Job.class, request -> model(require(request.get(ResourceFilter.NAME)))),
                ApiRoute.delete(
                                "/jobs/{name}",
                                "forgetJob",
                                "Forgets a job's runs, which ends its alerts and lets its next caller run it")
                        .problems(ProblemType.NO_SUCH_JOB, ProblemType.JOB_RUNNING, ProblemType.NOT_CONFIRMED)
                        .role(Role.OPERATOR)
                        .takes(ResourceFilter.NAME, ReleaseHandlers.REASON)
                        .answersLater(JobModel.Job.class, this::forget));
    }

    private JobModel.JobPage list(ApiRequest request) {
        long now = clock.wallMillis();
        int limit = request.find(LIMIT).orElse(DEFAULT_LIMIT).intValue();
        Optional<ResourceName> from = request.find(CURSOR);
        Optional<Boolean> failing = request.find(FAILING);
        List<JobHistory> jobs = engine.query(table -> table.jobs().list(now)).stream()
                .filter(job -> from.isEmpty() || job.name().compareTo(from.get()) >= 0)
                .filter(job -> failing.isEmpty() || failing.get() == (job.hasFailed(now) || job.isOverdue(now)))
                .limit(limit + 1L)
                .toList();
        return new JobModel.JobPage(
                engine.leasesOutliveServer(),
                jobs.stream().limit(limit).map(this::model).toList(),
                jobs.size() > limit ? jobs.get(limit).name().bytesAsText() : null);
    }

    private Mono<JobModel.Job> forget(ApiRequest request) {
        ResourceName name = request.get(ResourceFilter.NAME);
        String reason = request.get(ReleaseHandlers.REASON);
        JobHistory job = require(name);
        if (job.running() != null) {
            throw ApiProblem.of(
                    ProblemType.JOB_RUNNING,
                    "name",
                    name.text(),
                    "job '" + name + "' is running; wait for its end, or revoke its lock first");
        }
        audit.forgetsJob(request.caller(), name, reason);
        engine.submit(now -> new LockCommand.ForgetJob(name, now));
        return Mono.fromFuture(engine.flush())
                .timeout(TIMEOUT, Mono.empty(), audit.worker())
                .publishOn(audit.worker())
                .then(Mono.fromSupplier(() -> {
                    JobHistory left = find(name);
                    if (left != null
                            && left.calls().firstMillis() == job.calls().firstMillis()) {
                        throw ApiProblem.of(
                                ProblemType.NOT_CONFIRMED,
                                "the job is not forgotten yet; check whether the change was made");
                    }
                    return model(job);
                }));
    }

    private @Nullable JobHistory find(ResourceName name) {
        return engine.query(table -> table.jobs().find(name, clock.wallMillis()));
    }

    private JobHistory require(ResourceName name) {
        JobHistory job = find(name);
        if (job == null) {
            throw ApiProblem.of(
                    ProblemType.NO_SUCH_JOB, "name", name.text(), "there is no record of job '" + name + "'");
        }
        return job;
    }

    private JobModel.Job model(JobHistory job) {
        return JobModel.of(job, engine.leasesOutliveServer(), clock.wallMillis());
    }
}
