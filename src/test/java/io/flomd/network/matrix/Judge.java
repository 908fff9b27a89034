package io.flomd.network.matrix;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a holder and its successor only by what they wrote and how they exited. Times are in epoch milliseconds.
 *
 * @param stopFrom when the holder's time to stop begins: at the fault, or when a frozen holder resumes
 * @param nextFrom when the successor's time to start begins: at the fault, or when a restarted server is up
 */
record Judge(Promise promise, Moment moment, long stopFrom, long nextFrom) {
    /** The time that is added to the manual's figures for a busy machine. It never excuses a forbidden overlap. */
    static final long SLACK_MILLIS = 5_000;

    /** A lease must survive a restart of this length. With default timers, a client may give up after 14 seconds. */
    private static final long RESTART_MILLIS = 10_000;

    /** Returns for how many milliseconds the earlier job still worked after the later one had started. */
    static long overlap(Trace one, Trace other) {
        if (!one.ran() || !other.ran()) {
            return 0;
        }
        return Math.max(0, one.first() <= other.first() ? one.last() - other.first() : other.last() - one.first());
    }

    /** Judges a holder whose successor waits for the lock. */
    Set<Violation> queued(Trace holder, Trace next) {
        Set<Violation> found = common(holder, next);
        long due = nextFrom + promise.nextMillis();
        if (wasStillWaiting(holder)) {
            due = Math.max(due, holder.last());
        }
        if (!next.ran()) {
            found.add(Violation.NEVER_RESUMED);
        } else if (!promise.keepsLock() && next.first() > due + SLACK_MILLIS) {
            found.add(Violation.RESUMED_LATE);
        }
        return found;
    }

    /** Judges two hosts that run a crontab line in the same period. */
    Set<Violation> scheduled(Trace holder, Trace next, boolean mayRunAgain) {
        Set<Violation> found = common(holder, next);
        if (holder.ran() && next.ran() && !mayRunAgain) {
            found.add(Violation.RAN_TWICE);
        }
        if (Stream.of(holder, next).allMatch(job -> !job.ran() && job.status().orElse(0) == 0)) {
            found.add(Violation.SKIPPED_SILENTLY);
        }
        return found;
    }

    private Set<Violation> common(Trace holder, Trace next) {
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
        if (promise.keepsLock()) {
            if (!holder.reportedSuccess() && nextFrom - stopFrom <= RESTART_MILLIS) {
                found.add(Violation.LOST_LOCK);
            }
        } else if (holder.last() > stopFrom + promise.stopMillis() + SLACK_MILLIS
                && (overlaps || !wasStillWaiting(holder))) {
            found.add(Violation.STOPPED_LATE);
        }
        return found;
    }

    /** Whether the fault struck before the grant, and the holder then got a valid lock, such as from another node. */
    private boolean wasStillWaiting(Trace holder) {
        return moment == Moment.GRANT && holder.ran() && holder.first() > stopFrom && holder.reportedSuccess();
    }
}
