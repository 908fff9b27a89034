package io.flomd.admin.api;

import io.flomd.resource.JobPeriod;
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
     */
    record JobPage(
            boolean persistent, List<Job> items, @Nullable String next) {}

    /**
     * @param state {@code failed}, {@code overdue}, {@code running}, {@code ok} or {@code new}; the first that applies
     * @param runs newest first
     */
    record Job(
            String name,
            @Nullable String period,
            String state,
            boolean persistent,
            @Nullable String lastSuccess,
            @Nullable String overdueAt,
            List<Run> runs) {}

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

    static Job of(JobHistory job, boolean persistent, long nowMillis) {
        JobPeriod period = job.calls().period();
        return new Job(
                job.name().text(),
                period == null ? null : period.toString(),
                state(job, nowMillis),
                persistent,
                job.successMillis() == 0 ? null : time(job.successMillis()),
                job.dueMillis() == Long.MAX_VALUE ? null : time(job.dueMillis()),
                job.runs().stream().map(run -> of(run, nowMillis)).toList());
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

    private static String state(JobHistory job, long nowMillis) {
        if (job.hasFailed(nowMillis)) {
            return "failed";
        } else if (job.isOverdue(nowMillis)) {
            return "overdue";
        } else if (job.running() != null) {
            return "running";
        }
        return job.runs().isEmpty() ? "new" : "ok";
    }

    private static String time(long millis) {
        return ApiJson.time(millis * 1_000);
    }
}
