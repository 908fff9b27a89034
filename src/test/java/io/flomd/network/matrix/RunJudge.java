package io.flomd.network.matrix;

import java.util.List;
import java.util.Set;

/** Judges three calls of {@code flom --once-per} in one period, by what their jobs wrote and how they exited. */
record RunJudge(Cell cell, Timeline timeline) {
    static final int RUN_FAILED = 93;
    static final int LOCK_LOST = 99;

    /**
     * Returns the rules that the calls broke.
     *
     * @param holder the first call, on the host that a client's fault strikes
     * @param waiter the second call, on a healthy host
     * @param latecomer a call on that host after the others have ended
     */
    Set<Violation> judge(Call holder, Call waiter, Call latecomer) {
        Promise promise = RunTable.promise(cell);
        Set<Violation> found = new Judge(promise, cell, timeline).holder(holder.job(), waiter.job());
        List<Call> calls = List.of(holder, waiter, latecomer);
        List<Trace> runs = calls.stream().map(Call::job).filter(Trace::ran).toList();
        if (runs.size() > (Exemptions.losesTable(cell) ? 2 : 1)) {
            found.add(Violation.RAN_TWICE);
        }
        for (Call call : calls) {
            if (call.exitedWith(0) && runs.stream().noneMatch(run -> run.done() && run.last() <= call.exited())) {
                found.add(runs.isEmpty() ? Violation.SKIPPED_SILENTLY : Violation.FALSE_SUCCESS);
            }
        }
        if (!haveExpectedOutcome(promise, holder, waiter, latecomer)) {
            found.add(Violation.WRONG_OUTCOME);
        }
        if (waiter.exited() > due(promise, holder) + Judge.SLACK_MILLIS) {
            found.add(Violation.REPORTED_LATE);
        }
        if (!promise.needsFencing() && holder.job().ran() && holder.job().last() > waiter.exited()) {
            found.add(Violation.REPORTED_EARLY);
        }
        return found;
    }

    private boolean haveExpectedOutcome(Promise promise, Call holder, Call waiter, Call latecomer) {
        boolean succeeded = waiter.exitedWith(0) && latecomer.exitedWith(0);
        if (promise.mustSurvive()) {
            return succeeded && holder.exitedWith(0);
        }
        if (cell.fault().target == Fault.Target.SHARED_HOST) {
            // The run was interrupted. It may count as lost only if no server could take the report.
            return !holder.exitedWith(0)
                    && waiter.exitedWith(RUN_FAILED)
                    && latecomer.exitedWith(RUN_FAILED)
                    && (cell.strandsReleases() || !waiter.message().contains("lost"));
        }
        boolean toldOfLoss = waiter.exitedWith(RUN_FAILED) && waiter.message().contains("lost");
        boolean lost = toldOfLoss && latecomer.exitedWith(RUN_FAILED);
        boolean forgotten = Exemptions.losesTable(cell);
        if (cell.moment().isHandover()) {
            // The fault can strike before the run has begun, or after it has been recorded.
            boolean corrected = toldOfLoss && latecomer.exitedWith(0) && canReportLate(holder);
            return succeeded || ((lost || corrected) && !forgotten);
        }
        return (forgotten ? succeeded : lost) && (cell.fault().killsHolder() || holder.exitedWith(LOCK_LOST));
    }

    /**
     * Whether the holder can correct the record of a loss. It must reach a server after its lock has ended, and its job
     * must either have finished or never have started.
     */
    private boolean canReportLate(Call holder) {
        return (cell.fault() == Fault.CLIENT_FROZEN || cell.fault() == Fault.REVOCATION)
                && (holder.job().done() || (!holder.job().ran() && holder.exitedWith(LOCK_LOST)));
    }

    /** Returns when the waiter must know the outcome. */
    private long due(Promise promise, Call holder) {
        long due = timeline.nextDue(promise);
        return holder.job().done() && holder.exitedWith(0)
                ? Math.max(due, holder.job().last() + Timers.HANDOVER)
                : due;
    }
}
