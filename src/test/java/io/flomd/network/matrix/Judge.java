package io.flomd.network.matrix;

import java.util.EnumSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Judges a holder and its successor only by what they wrote and how they exited. Times are in epoch milliseconds. */
record Judge(Promise promise, Cell cell, Timeline timeline) {
    /** The time that is added to the manual's figures for a busy machine. It never excuses a forbidden overlap. */
    static final long SLACK_MILLIS = 5_000;

    /** The time in which the replacement of a failed waiter starts its process, beside those of the other clients. */
    private static final long RELAUNCH_MILLIS = 30_000;

    /** Judges the only server by the length of its outage, which is empty if it never served again. */
    static Set<Violation> outage(Fault fault, OptionalLong millis) {
        if (millis.isEmpty()) {
            return Set.of(Violation.NEVER_RECOVERED);
        }
        return fault.isShortOutage() && millis.getAsLong() > Timers.BRIDGED_OUTAGE
                ? Set.of(Violation.RESTARTED_LATE)
                : Set.of();
    }

    /** Returns for how many milliseconds the earlier job still worked after the later one had started. */
    static long overlap(Trace one, Trace other) {
        if (!one.ran() || !other.ran()) {
            return 0;
        }
        return Math.max(0, one.first() <= other.first() ? one.last() - other.first() : other.last() - one.first());
    }

    /** Judges a holder whose successor waits for the lock. */
    Set<Violation> queued(Trace holder, Trace next) {
        Set<Violation> found = holder(holder, next);
        boolean wasStruckBeforeWork =
                next.earlierAttempts() == 1 && next.lostBeforeWork().stream().anyMatch(this::mayLoseLockHeldAt);
        if ((next.gaveUp() && !wasStruckBeforeWork)
                || (next.ran() && !next.reportedSuccess() && !mayLoseLockHeldAt(next.first()))
                || (promise.mustSurvive() && holder.gaveUp())) {
            found.add(Violation.WAITER_FAILED);
        }
        if (!next.ran()) {
            found.add(Violation.NEVER_RESUMED);
        } else if (next.first() > due(holder, next) + SLACK_MILLIS) {
            found.add(Violation.RESUMED_LATE);
        }
        return found;
    }

    /** During a handover, the successor may already hold the lock when its server crashes. */
    private boolean mayLoseLockHeldAt(long time) {
        return cell.fault() == Fault.SERVER_CRASHES
                && cell.moment().isHandover()
                && !promise.mustSurvive()
                && time < timeline.stopFrom() + SLACK_MILLIS;
    }

    private long due(Trace holder, Trace next) {
        long due = timeline.nextDue(promise);
        if (survived(holder) || wasStillWaiting(holder)) {
            // A holder that is frozen after its last step releases its lock when it resumes.
            due = Math.max(due, Math.max(holder.last(), timeline.stopFrom()) + Timers.HANDOVER);
        }
        return next.gaveUp() ? Math.max(due, timeline.nextFrom() + RELAUNCH_MILLIS) : due;
    }

    private boolean survived(Trace holder) {
        return promise.mustSurvive() && holder.ran() && holder.reportedSuccess();
    }

    /** Judges two hosts that run a crontab line in the same period. */
    Set<Violation> scheduled(Trace holder, Trace next, boolean mayRunAgain) {
        Set<Violation> found = holder(holder, next);
        if (holder.ran() && next.ran() && !mayRunAgain) {
            found.add(Violation.RAN_TWICE);
        }
        if (!holder.ran() && !next.ran()) {
            boolean isSilent =
                    Stream.of(holder, next).allMatch(job -> job.status().orElse(0) == 0);
            found.add(isSilent ? Violation.SKIPPED_SILENTLY : Violation.SKIPPED);
        } else if (!holder.ran() && !next.reportedSuccess()) {
            found.add(Violation.LOST_LOCK);
        }
        return found;
    }

    /** Judges the holder by the rules that apply to every kind of client. */
    Set<Violation> holder(Trace holder, Trace next) {
        Set<Violation> found = EnumSet.noneOf(Violation.class);
        if (!holder.ran()) {
            return found;
        }
        boolean overlaps = overlap(holder, next) > 0;
        if (overlaps && !promise.needsFencing()) {
            found.add(Violation.OVERLAP);
        }
        if (holder.reportedSuccess() && (overlaps || !holder.done())) {
            found.add(Violation.FALSE_SUCCESS);
        }
        if (promise.mustSurvive() && !holder.reportedSuccess()) {
            found.add(Violation.LOST_LOCK);
        }
        if (cell.moment() != Moment.STARTING
                && !survived(holder)
                && holder.last() > timeline.stopFrom() + promise.stopMillis() + SLACK_MILLIS
                && (overlaps || !wasStillWaiting(holder))) {
            found.add(Violation.STOPPED_LATE);
        }
        return found;
    }

    /** Whether the fault struck before the grant, and the holder then got a valid lock, such as from another node. */
    private boolean wasStillWaiting(Trace holder) {
        return cell.moment() == Moment.GRANT
                && holder.ran()
                && holder.first() > timeline.stopFrom()
                && holder.reportedSuccess();
    }
}
