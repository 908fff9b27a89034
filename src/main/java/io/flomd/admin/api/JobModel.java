package io.flomd.admin.api;

import io.flomd.resource.JobPeriod;
import io.flomd.table.model.JobGap;
import io.flomd.table.model.JobHistory;
import io.flomd.table.model.JobRun;
import io.flomd.web.ApiJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The responses about scheduled jobs. Times are in the notation of ISO 8601. */
final class JobModel {
    private JobModel() {}

    /**
     * @param persistent whether the records survive a restart of the server
     * @param next the cursor of the next page, or null
     * @param total how many jobs match the filters, on all pages
     */
    record JobPage(
            boolean persistent, List<Job> items, @Nullable String next, int total) {}

    /**
     * @param state {@code failed}, {@code overdue}, {@code nearly-full}, {@code running}, {@code ok} or {@code new};
     *     the first that applies
     * @param runs newest first
     * @param gaps the periods without a run, newest first
     * @param failureIndex the index in {@code runs} of the attempt because of which the state is {@code failed}
     * @param overdueAfterMillis the overdue time, if a caller has stated it
     */
    record Job(
            String name,
            @Nullable String period,
            String state,
            boolean persistent,
            @Nullable String lastSuccess,
            @Nullable String overdueAt,
            List<Run> runs,
            List<PeriodGap> gaps,
            @Nullable Integer failureIndex,
            @Nullable Long overdueAfterMillis) {}

    /** @param after the ID of the run that precedes these periods */
    record PeriodGap(String after, String first, String last, long periods) {}

    /** @param id the period, or the name that the caller gave the run */
    record Run(
            String id,
            int attempt,
            String holder,
            String start,
            @Nullable String end,
            long durationMillis,
            String outcome,
            @Nullable Integer status) {}

    static Job of(JobHistory job, boolean isNearlyFull, boolean persistent, long nowMillis) {
        JobPeriod period = job.calls().period();
        JobRun failure = job.failure(nowMillis);
        return new Job(
                job.name().text(),
                period == null ? null : period.toString(),
                state(job, isNearlyFull, nowMillis),
                persistent,
                job.successMillis() == 0 ? null : time(job.successMillis()),
                job.dueMillis() == Long.MAX_VALUE ? null : time(job.dueMillis()),
                job.runs().stream().map(run -> of(run, nowMillis)).toList(),
                JobGap.of(job, nowMillis).stream().map(JobModel::of).toList(),
                failure == null ? null : job.runs().indexOf(failure),
                job.calls().isStated() ? job.calls().overdueMillis() : null);
    }

    private static PeriodGap of(JobGap gap) {
        return new PeriodGap(
                gap.after().toString(), gap.first().toString(), gap.last().toString(), gap.periods());
    }

    private static Run of(JobRun run, long nowMillis) {
        boolean hasStatus = run.outcome() == JobRun.Outcome.SUCCEEDED || run.outcome() == JobRun.Outcome.FAILED;
        return new Run(
                run.id().toString(),
                run.attempt(),
                run.holder().name(),
                time(run.startMillis()),
                run.isRunning() ? null : time(run.endMillis()),
                run.durationMillis(nowMillis),
                run.outcome().word(),
                hasStatus ? run.status() : null);
    }

    private static String state(JobHistory job, boolean isNearlyFull, long nowMillis) {
        if (job.hasFailed(nowMillis)) {
            return "failed";
        } else if (job.isOverdue(nowMillis)) {
            return "overdue";
        } else if (isNearlyFull) {
            return "nearly-full";
        } else if (job.running() != null) {
            return "running";
        }
        return job.runs().isEmpty() ? "new" : "ok";
    }

    private static String time(long millis) {
        return ApiJson.time(millis * 1_000);
    }
}
