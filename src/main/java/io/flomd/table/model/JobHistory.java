package io.flomd.table.model;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobPeriod;
import io.flomd.resource.ResourceName;
import io.flomd.resource.RunId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the lock table remembers of a scheduled job. Times are milliseconds since the epoch. Immutable.
 *
 * @param runs the latest attempts, newest first. Only the first can be running
 * @param dropped for each length of period, the latest period of which an attempt was dropped from {@code runs}
 * @param successMillis when the last successful attempt ended; 0 if there was none
 */
public record JobHistory(ResourceName name, Calls calls, List<JobRun> runs, List<RunId> dropped, long successMillis) {
    public static final int MAX_RUNS = 20;

    /** A job is forgotten if nobody calls it for its overdue time and this much longer. */
    public static final Duration EXPIRY = Duration.ofDays(90);

    /** For this many of its own periods, an outcome is not superseded by runs with another length of period. */
    private static final long CURRENT_PERIODS = 2;

    /**
     * When the job was called, and what its latest callers have said about it.
     *
     * @param overdueMillis how long after a success the job is overdue; 0 for never
     */
    public record Calls(
            long firstMillis, long lastMillis, @Nullable JobPeriod period, long overdueMillis) {}

    public static JobHistory empty(ResourceName name, long nowMillis) {
        return new JobHistory(name, new Calls(nowMillis, nowMillis, null, 0), List.of(), List.of(), 0);
    }

    public JobHistory calledBy(JobMessage message, long nowMillis) {
        Calls next = new Calls(
                calls.firstMillis,
                nowMillis,
                message.period() == null ? calls.period : message.period(),
                message.overdueMillis() == 0 ? calls.overdueMillis : message.overdueMillis());
        return new JobHistory(name, next, runs, dropped, successMillis);
    }

    /** Adds an attempt, and drops an old one at the limit. */
    public JobHistory with(JobRun run) {
        List<JobRun> next = new ArrayList<>(runs);
        JobRun oldest = next.size() >= MAX_RUNS ? next.remove(indexToDrop(run.startMillis())) : null;
        next.add(0, run);
        List<RunId> gone = new ArrayList<>(dropped);
        if (oldest != null
                && oldest.outcome() != JobRun.Outcome.NOT_STARTED
                && !oldest.id().isNamed()
                && !mayHaveDropped(oldest.id(), run.startMillis())) {
            gone.removeIf(id -> id.minutes() == oldest.id().minutes());
            gone.add(oldest.id());
        }
        return new JobHistory(name, calls, List.copyOf(next), List.copyOf(gone), successMillis);
    }

    /** Chooses the oldest attempt that is not current, so that a frequent schedule cannot push out a rare one. */
    private int indexToDrop(long nowMillis) {
        for (int index = runs.size() - 1; index >= 0; index--) {
            if (!isCurrent(runs.get(index), nowMillis)) {
                return index;
            }
        }
        return runs.size() - 1;
    }

    /** Whether this attempt decides the latest outcome for its length of period, and is recent enough to count. */
    private boolean isCurrent(JobRun run, long nowMillis) {
        JobPeriod period = run.origin().period();
        if (period == null
                || Math.abs(nowMillis - run.endMillis())
                        >= Duration.ofMinutes(CURRENT_PERIODS * period.minutes())
                                .toMillis()) {
            return false;
        }
        JobRun last = latest(other -> !other.isRunning() && !other.origin().hasOtherLength(run.origin()));
        return last != null && run.equals(Objects.requireNonNullElse(success(last.id()), last));
    }

    /**
     * Stores an outcome. Only the latest failure to start a run is kept, so that a broken host cannot flush the
     * history.
     */
    public JobHistory replacing(JobRun before, JobRun after) {
        List<JobRun> next = new ArrayList<>(runs);
        if (after.outcome() == JobRun.Outcome.NOT_STARTED) {
            next.removeIf(run -> run.outcome() == after.outcome() && run.id().equals(after.id()));
        }
        next.set(next.indexOf(before), after);
        return new JobHistory(
                name,
                calls,
                List.copyOf(next),
                dropped,
                after.outcome() == JobRun.Outcome.SUCCEEDED ? after.endMillis() : successMillis);
    }

    /** Whether the records of this period may be gone. Periods from a time when all clocks were ahead do not count. */
    public boolean mayHaveDropped(RunId id, long nowMillis) {
        for (RunId gone : dropped) {
            if ((gone.equals(id) || gone.isAfter(id)) && !isInFuture(gone, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the period has begun in no time zone. */
    public static boolean isInFuture(RunId id, long nowMillis) {
        return id.boundary() > Duration.ofMillis(nowMillis).plusDays(1).toMinutes();
    }

    /** Returns the newest attempt that matches, or null. */
    public @Nullable JobRun latest(Predicate<JobRun> matches) {
        for (JobRun run : runs) {
            if (matches.test(run)) {
                return run;
            }
        }
        return null;
    }

    /** Returns the newest attempt that counts for this run, or null. */
    public @Nullable JobRun lastAttempt(RunId id) {
        return latest(run -> run.id().equals(id) && run.outcome() != JobRun.Outcome.NOT_STARTED);
    }

    public @Nullable JobRun success(RunId id) {
        return latest(run -> run.id().equals(id) && run.outcome() == JobRun.Outcome.SUCCEEDED);
    }

    public @Nullable JobRun running() {
        return runs.isEmpty() || !runs.get(0).isRunning() ? null : runs.get(0);
    }

    public @Nullable JobRun lastEnded() {
        return latest(run -> !run.isRunning());
    }

    /**
     * Whether the run that ended last has not succeeded, and nobody is trying it again. If several schedules share the
     * name, this applies to each length of period.
     */
    public boolean hasFailed(long nowMillis) {
        JobRun last = lastEnded();
        return latest(run -> isUnresolved(run) && (run.equals(last) || isCurrent(run, nowMillis))) != null;
    }

    private boolean isUnresolved(JobRun run) {
        JobRun running = running();
        return run.outcome() != JobRun.Outcome.SUCCEEDED
                && success(run.id()) == null
                && (running == null || !running.id().equals(run.id()));
    }

    /** Returns when the job is overdue unless it succeeds first; {@link Long#MAX_VALUE} for never. */
    public long dueMillis() {
        return calls.overdueMillis == 0
                ? Long.MAX_VALUE
                : (successMillis == 0 ? calls.firstMillis : successMillis) + calls.overdueMillis;
    }

    public boolean isOverdue(long nowMillis) {
        return nowMillis > dueMillis();
    }

    public boolean isExpired(long nowMillis) {
        return running() == null && nowMillis - calls.lastMillis > calls.overdueMillis + EXPIRY.toMillis();
    }
}
