package io.flomd.network.matrix;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;

/**
 * Judges the hosts that run a crontab line in one period. Times are in epoch milliseconds.
 *
 * @param grants the times at which any server granted a lock to a {@link ServiceProbe}
 */
record PeriodJudge(NavigableSet<Long> grants) {
    /** No server could serve if none granted a lock for this long. */
    static final long MIN_OUTAGE_MILLIS = 1_000;

    /** @param repeatsFailures whether the line asks another host to run the job again after a failure */
    Set<Violation> judge(List<Call> calls, boolean repeatsFailures) {
        Set<Violation> found = EnumSet.noneOf(Violation.class);
        List<Call> runs = calls.stream()
                .filter(call -> call.job().ran())
                .sorted(Comparator.comparingLong(call -> call.job().first()))
                .toList();
        for (int run = 1; run < runs.size(); run++) {
            Call earlier = runs.get(run - 1);
            if (!repeatsFailures || !earlier.reportedFailure()) {
                found.add(Violation.RAN_TWICE);
            }
            if (Judge.overlap(earlier.job(), runs.get(run).job()) > 0) {
                found.add(Violation.OVERLAP);
            }
        }
        if (runs.stream()
                .anyMatch(run -> run.job().reportedSuccess() && !run.job().done())) {
            found.add(Violation.FALSE_SUCCESS);
        }
        if (runs.stream().noneMatch(run -> run.job().done())) {
            List<Call> reports = calls.stream().filter(Call::reportedFailure).toList();
            if (reports.isEmpty()) {
                found.add(Violation.SKIPPED_SILENTLY);
            } else if (!reports.stream().allMatch(report -> isOutage(report.exited()))) {
                found.add(Violation.SKIPPED);
            }
        }
        return found;
    }

    /** An outage needs a grant on both sides, so that a probe that does not work excuses nothing. */
    private boolean isOutage(long time) {
        Long before = grants.floor(time);
        Long after = grants.ceiling(time);
        return before != null && after != null && after - before >= MIN_OUTAGE_MILLIS;
    }
}
