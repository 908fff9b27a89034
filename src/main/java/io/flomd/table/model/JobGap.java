package io.flomd.table.model;

import io.flomd.resource.JobPeriod;
import io.flomd.resource.RunId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive periods in which a job has no attempt. Missed calendar periods are computed from the history. Paused
 * periods and the missed times of a cron expression are stored in the {@link JobAgenda}.
 *
 * @param after the run that precedes the gap, or null
 * @param mayBeLonger whether the gap reaches the last time that the server knew of
 * @param pauseReason null if the periods were missed
 */
public record JobGap(
        @Nullable RunId after,
        RunId first,
        RunId last,
        long periods,
        boolean mayBeLonger,
        @Nullable String pauseReason) {
    /** Returns all gaps of a job, newest first. */
    public static List<JobGap> of(JobHistory job, long nowMillis) {
        List<JobGap> gaps = new ArrayList<>(job.agenda().gaps());
        for (WatchedSchedule watched : job.agenda().watched(nowMillis)) {
            JobGap open = watched.gap(job, index -> nowMillis > watched.missedMillis(index));
            if (open != null) {
                gaps.add(open);
            }
        }
        JobPeriod period = job.calls().period();
        if (period != null) {
            addMissedPeriods(job, period, nowMillis, gaps);
        }
        gaps.sort(Comparator.comparingLong((JobGap gap) -> gap.first.boundary()).reversed());
        return gaps;
    }

    /**
     * Adds the gaps among the runs that have the job's present length of period. The server does not know the callers'
     * time zone, so a period after the latest run counts half a period after the usual time of its call.
     */
    private static void addMissedPeriods(JobHistory job, JobPeriod period, long nowMillis, List<JobGap> gaps) {
        NavigableMap<Long, RunId> runs = new TreeMap<>();
        // The first and last boundary of each stretch that has an attempt or was paused.
        NavigableMap<Long, Long> covered = new TreeMap<>();
        for (JobRun run : job.runs()) {
            RunId id = run.id();
            boolean isDay = id.isDailyTime() && period.minutes() == JobPeriod.DAY;
            if ((isDay || id.minutes() == period.minutes()) && !JobHistory.isInFuture(id, nowMillis)) {
                long boundary = isDay ? period.boundaryOf(id.boundary()) : id.boundary();
                runs.put(boundary, id);
                covered.put(boundary, boundary);
            }
        }
        for (JobGap paused : job.agenda().gaps()) {
            if (paused.first.minutes() == period.minutes() && !JobHistory.isInFuture(paused.last, nowMillis)) {
                covered.merge(paused.first.boundary(), paused.last.boundary(), Math::max);
            }
        }
        long end = Long.MIN_VALUE;
        for (Map.Entry<Long, Long> stretch : covered.entrySet()) {
            end = Math.max(end, stretch.getValue());
            Long next = covered.higherKey(stretch.getKey());
            long periods = next == null
                    ? periodsSince(job, period, end, runs.get(end), nowMillis)
                    : period.countBetween(end, next) - 1;
            if (periods > 0) {
                Map.Entry<Long, RunId> after = runs.floorEntry(end);
                gaps.add(new JobGap(
                        after == null ? null : after.getValue(),
                        runAfter(period, end, 1),
                        runAfter(period, end, periods),
                        periods,
                        false,
                        null));
            }
        }
    }

    /** @param run the run of the period with this boundary; null if it was paused */
    private static long periodsSince(
            JobHistory job, JobPeriod period, long boundary, @Nullable RunId run, long nowMillis) {
        RunId newest = job.newestId();
        if (newest != null && newest.isNamed()) {
            // Named runs belong to no period, and the job may now use only those.
            return 0;
        }
        long calledMillis = run == null ? job.agenda().excusedMillis() : job.firstStartMillis(run);
        long minutes = Duration.ofMillis(nowMillis - calledMillis)
                .minusSeconds(period.minutes() * 30L)
                .toMinutes();
        return period.countBetween(boundary, boundary + minutes);
    }

    private static RunId runAfter(JobPeriod period, long boundary, long periods) {
        return new RunId(period.minutes(), period.boundaryAfter(boundary, periods), "");
    }
}
