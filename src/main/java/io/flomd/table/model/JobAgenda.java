package io.flomd.table.model;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.RunId;
import io.flomd.table.collection.Items;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a job's record says about runs that have no attempt: those that its cron expressions expect, and those that were
 * missed or paused. It is empty below table level 8. Immutable.
 *
 * @param gaps newest first
 * @param excusedMillis when a pause last excused a calendar period; 0 for never
 */
public record JobAgenda(List<WatchedSchedule> schedules, List<JobGap> gaps, long excusedMillis) {
    public static final JobAgenda EMPTY = new JobAgenda(List.of(), List.of(), 0);
    public static final int MAX_SCHEDULES = 8;
    public static final int MAX_GAPS = 10;

    /**
     * Returns the expressions that have not expired. An edited line looks like a second one, so none replaces another.
     */
    public List<WatchedSchedule> watched(long nowMillis) {
        List<WatchedSchedule> watched = new ArrayList<>(schedules);
        watched.removeIf(one -> one.isExpired(nowMillis));
        return watched;
    }

    /** Returns the expression with this {@linkplain JobSchedule#key key}, or null. */
    public @Nullable WatchedSchedule find(String key) {
        for (WatchedSchedule one : schedules) {
            if (one.schedule().key().equals(key)) {
                return one;
            }
        }
        return null;
    }

    long dueMillis(long nowMillis) {
        long first = Long.MAX_VALUE;
        for (WatchedSchedule one : watched(nowMillis)) {
            first = Math.min(first, one.dueMillis());
        }
        return first;
    }

    /** Notes a call, and the times that its expression has missed since the one before. */
    JobAgenda calledBy(JobMessage message, JobHistory job, long nowMillis) {
        JobSchedule given = message.schedule();
        if (given == null) {
            List<WatchedSchedule> called = watched(nowMillis);
            called.replaceAll(one -> one.calledByDay(message));
            return schedules.isEmpty() ? this : new JobAgenda(List.copyOf(called), gaps, excusedMillis);
        }
        WatchedSchedule before = find(given.key());
        WatchedSchedule after = before == null
                ? WatchedSchedule.first(given, message, nowMillis)
                : before.calledBy(given, message, nowMillis);
        RunId current = after.current();
        JobRun success = job.latest(run -> run.outcome() == JobRun.Outcome.SUCCEEDED && run.isFor(current));
        after = success != null && after.owedMillis() != 0 ? after.settled(success.endMillis()) : after;
        JobGap missed = before == null
                ? null
                : before.gap(job, index -> before.schedule().isBefore(index, given));
        JobAgenda next = with(before, after);
        return new JobAgenda(List.copyOf(next.watched(nowMillis)), adding(missed), excusedMillis);
    }

    private JobAgenda with(@Nullable WatchedSchedule before, WatchedSchedule after) {
        List<WatchedSchedule> next = new ArrayList<>(schedules);
        if (before == null) {
            next.add(after);
        } else {
            next.set(next.indexOf(before), after);
        }
        return new JobAgenda(List.copyOf(next), gaps, excusedMillis);
    }

    private List<JobGap> adding(@Nullable JobGap gap) {
        if (gap == null) {
            return gaps;
        }
        List<JobGap> next = new ArrayList<>(gaps.subList(0, Math.min(gaps.size(), MAX_GAPS - 1)));
        next.add(0, gap);
        return List.copyOf(next);
    }

    /** Notes a success. That of a run with only a name makes up for the current run of every expression. */
    JobAgenda succeeded(JobRun run) {
        JobAgenda next = this;
        RunId time = run.origin().time();
        boolean hasOnlyName = run.origin().period() == null && time == null;
        for (WatchedSchedule one : schedules) {
            if (run.isFor(one.current())
                    || (hasOnlyName && run.startMillis() >= one.schedule().millis(0))) {
                next = next.with(one, one.settled(run.endMillis()));
            } else if (time != null && time.name().equals(one.schedule().key())) {
                next = next.with(one, one.succeededLate(run.endMillis()));
            }
        }
        return next;
    }

    /** Excuses the period of a call that a pause has turned away, and lists it. */
    JobAgenda paused(JobMessage message, JobHistory job, String reason, long nowMillis) {
        RunId run = message.run();
        JobSchedule given = message.schedule();
        WatchedSchedule watched = given == null ? null : find(given.key());
        boolean settles = watched != null
                && given != null
                && watched.owedMillis() != 0
                && watched.current().equals(given.run(0));
        JobAgenda next = settles ? with(watched, Objects.requireNonNull(watched).settled(nowMillis)) : this;
        for (JobGap gap : gaps) {
            if (reason.equals(gap.pauseReason())
                    && Objects.equals(gap.after(), job.newestId())
                    && gap.last().isOfSameSeries(run)) {
                if (gap.last().equals(run) || gap.last().isAfter(run)) {
                    return next;
                }
                List<JobGap> longer = new ArrayList<>(gaps);
                longer.set(
                        gaps.indexOf(gap), new JobGap(gap.after(), gap.first(), run, gap.periods() + 1, false, reason));
                return next.excusing(message, List.copyOf(longer), nowMillis);
            }
        }
        return next.excusing(message, adding(new JobGap(job.newestId(), run, run, 1, false, reason)), nowMillis);
    }

    private JobAgenda excusing(JobMessage message, List<JobGap> nextGaps, long nowMillis) {
        return new JobAgenda(schedules, nextGaps, message.period() == null ? excusedMillis : nowMillis);
    }

    /** Returns a copy with at most this many of the latest gaps. */
    public JobAgenda withGaps(int count) {
        return new JobAgenda(schedules, List.copyOf(gaps.subList(0, Math.min(count, gaps.size()))), excusedMillis);
    }

    /** Drops the gaps that are older than these attempts, when the history has lost one. */
    JobAgenda within(List<JobRun> runs) {
        List<JobGap> next = new ArrayList<>(gaps);
        next.removeIf(gap -> !Items.any(runs, run -> run.id().equals(gap.after())));
        return next.size() == gaps.size() ? this : new JobAgenda(schedules, List.copyOf(next), excusedMillis);
    }
}
