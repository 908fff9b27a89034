package io.flomd.table.model;

import io.flomd.resource.JobMessage;
import io.flomd.resource.JobSchedule;
import io.flomd.resource.RunId;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One cron expression of a job, and what its callers still owe. Times are milliseconds since the epoch. Immutable.
 *
 * @param schedule begins with the latest time for which a caller has arrived
 * @param lastMillis when the expression was last called
 * @param statedMillis the overdue time that a user has chosen, or 0
 * @param settledMillis when a run last succeeded or was excused; at first, the time of the first call
 * @param owedMillis when the oldest run that is still owed has to succeed; 0 if the current run has succeeded or is
 *     excused
 */
public record WatchedSchedule(
        JobSchedule schedule, long lastMillis, long statedMillis, long settledMillis, long owedMillis) {
    /** How long after its time the first caller of a run may arrive. */
    public static final Duration GRACE = Duration.ofHours(1);

    static WatchedSchedule first(JobSchedule schedule, JobMessage message, long nowMillis) {
        return new WatchedSchedule(schedule, nowMillis, 0, nowMillis, schedule.millis(1))
                .calledBy(schedule, message, nowMillis);
    }

    WatchedSchedule calledBy(JobSchedule given, JobMessage message, long nowMillis) {
        JobSchedule next = schedule;
        long owed = owedMillis;
        if (JobHistory.isInFuture(schedule.run(0), nowMillis)) {
            // All clocks were ahead, and have been corrected.
            next = given;
            owed = given.millis(1);
        } else if (schedule.isBefore(0, given)) {
            next = given;
            boolean hasMissedOne = schedule.isBefore(1, given);
            owed = owed != 0 ? owed : Math.min(given.millis(1), hasMissedOne ? schedule.millis(2) : Long.MAX_VALUE);
        } else if (!given.isBefore(0, schedule) && given.millis(1) > schedule.millis(1)) {
            // The hosts are in several zones, and the next run is in time as long as the last of them calls it.
            next = given;
        }
        long stated = message.details().statesOverdue() ? message.overdueMillis() : statedMillis;
        return new WatchedSchedule(next, nowMillis, stated, settledMillis, owed);
    }

    /** Notes a caller that still has the period {@code day}, and means one of the coming times. */
    WatchedSchedule calledByDay(JobMessage message) {
        List<JobSchedule.Time> times = schedule.times();
        for (int index = 1; index <= times.size() - JobSchedule.MIN_TIMES; index++) {
            if (JobRun.isOnDay(schedule.run(index), message.run(), message.period())) {
                JobSchedule next = new JobSchedule(schedule.expression(), times.subList(index, times.size()));
                long owed = owedMillis != 0 ? owedMillis : schedule.millis(2);
                return new WatchedSchedule(next, lastMillis, statedMillis, settledMillis, owed);
            }
        }
        return this;
    }

    /** Notes that the current run has succeeded or is excused. */
    WatchedSchedule settled(long atMillis) {
        return new WatchedSchedule(schedule, lastMillis, statedMillis, atMillis, 0);
    }

    /** Notes the success of an earlier run. It counts only for a stated overdue time. */
    WatchedSchedule succeededLate(long atMillis) {
        return new WatchedSchedule(schedule, lastMillis, statedMillis, atMillis, owedMillis);
    }

    RunId current() {
        return schedule.run(0);
    }

    /** Returns when the job is overdue unless something happens first. */
    long dueMillis() {
        if (statedMillis != 0) {
            return settledMillis + statedMillis;
        }
        return owedMillis != 0 ? owedMillis : missedMillis(1);
    }

    /** Returns from when on the time with this index counts as missed, if nobody has called. */
    long missedMillis(int index) {
        long late = schedule.millis(index) + GRACE.toMillis();
        return index + 1 < schedule.times().size() ? Math.min(late, schedule.millis(index + 1)) : late;
    }

    boolean isExpired(long nowMillis) {
        return nowMillis - Math.max(lastMillis + statedMillis, schedule.millis(1)) > JobHistory.EXPIRY.toMillis();
    }

    /**
     * Returns the times that have passed without an attempt, or null if there are none.
     *
     * @param hasPassed tests the index of a time
     */
    @Nullable
    JobGap gap(JobHistory job, IntPredicate hasPassed) {
        RunId current = current();
        int first = owedMillis != 0 && job.latest(run -> run.isFor(current)) == null ? 0 : 1;
        int end = first;
        while (end < schedule.times().size() && hasPassed.test(end)) {
            end++;
        }
        return end == first
                ? null
                : new JobGap(
                        job.newestId(),
                        schedule.run(first),
                        schedule.run(end - 1),
                        end - first,
                        end == schedule.times().size(),
                        null);
    }
}
