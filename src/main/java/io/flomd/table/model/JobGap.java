package io.flomd.table.model;

import io.flomd.resource.JobPeriod;
import io.flomd.resource.RunId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Consecutive periods in which a job has no attempt. Gaps are computed from the history and never stored.
 *
 * @param after the run that precedes the gap
 */
public record JobGap(RunId after, RunId first, RunId last, long periods) {
    /**
     * Returns the gaps among the runs that have the job's present length of period, newest first. The server does not
     * know the callers' time zone, so a period after the latest run counts half a period after the usual time of its
     * call.
     */
    public static List<JobGap> of(JobHistory job, long nowMillis) {
        List<JobGap> gaps = new ArrayList<>();
        JobPeriod period = job.calls().period();
        if (period == null) {
            return gaps;
        }
        NavigableSet<Long> boundaries = new TreeSet<>();
        for (JobRun run : job.runs()) {
            if (run.id().minutes() == period.minutes() && !JobHistory.isInFuture(run.id(), nowMillis)) {
                boundaries.add(run.id().boundary());
            }
        }
        for (long boundary : boundaries.descendingSet()) {
            RunId after = runAfter(period, boundary, 0);
            Long next = boundaries.higher(boundary);
            long periods = next == null
                    ? periodsSince(job, period, after, nowMillis)
                    : period.countBetween(boundary, next) - 1;
            if (periods > 0) {
                gaps.add(
                        new JobGap(after, runAfter(period, boundary, 1), runAfter(period, boundary, periods), periods));
            }
        }
        return gaps;
    }

    private static long periodsSince(JobHistory job, JobPeriod period, RunId latest, long nowMillis) {
        if (job.runs().get(0).id().isNamed()) {
            // Named runs belong to no period, and the job may now use only those.
            return 0;
        }
        long minutes = Duration.ofMillis(nowMillis - job.firstStartMillis(latest))
                .minusSeconds(period.minutes() * 30L)
                .toMinutes();
        return period.countBetween(latest.boundary(), latest.boundary() + minutes);
    }

    private static RunId runAfter(JobPeriod period, long boundary, long periods) {
        return new RunId(period.minutes(), period.boundaryAfter(boundary, periods), "");
    }
}
