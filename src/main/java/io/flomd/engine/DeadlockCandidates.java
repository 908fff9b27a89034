package io.flomd.engine;

import io.flomd.engine.DeadlockDetector.Action;
import io.flomd.engine.DeadlockDetector.WaitEvent;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockView;
import io.flomd.table.model.ViewQuery;
import io.flomd.table.model.WaitStatus;
import io.flomd.table.model.WaitStatus.Risk;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the waiting requests that may be the newest request of a deadlock cycle.
 *
 * <p>A cycle forms either when its newest request begins to wait, or later while that request is waiting. Each request
 * is therefore checked when it begins to wait, and then repeatedly for as long as the table reports a risk. Not
 * thread-safe.
 */
final class DeadlockCandidates {
    /**
     * How long a deadlock must persist before it is broken. The delay is needed because a client may have cancelled a
     * request that the table still lists as waiting.
     */
    static final Duration CONFIRM_TIME = Duration.ofMillis(40);
    /**
     * How long a possible deadlock must persist before it is reported. A cycle with unknown tasks may resolve by
     * itself.
     */
    static final Duration LONG_CONFIRM_TIME = Duration.ofSeconds(9);
    /** Interval between two checks of an {@linkplain Candidate#isUrgent urgent} request. */
    static final Duration INTERVAL = Duration.ofMillis(20);
    /**
     * Interval between two checks of a request that is not urgent. After an attempt to break a deadlock, the detector
     * also waits this long before it tries again.
     */
    static final Duration LONG_INTERVAL = Duration.ofMillis(500);
    /**
     * If more than this many requests are being tracked, a new request is tracked only if it is marked
     * {@code isUrgent}.
     */
    static final int MAX_POSSIBLE = 10_000;

    private static final int PAGE = 1_000;

    private final DeadlockDetector detector;
    private final LockEngine engine;
    private final Action action;
    private final DeadlockDetector.Listener listener;
    private final int maxPossible;
    private final Map<WaitEvent, Candidate> candidates = new LinkedHashMap<>();
    /** Whether there may be waiting requests that this instance has never checked. */
    private boolean mustCheckAll;

    private static final class Candidate {
        /** Deadlock that the last check found, if any. */
        private @Nullable Deadlock deadlock;

        /** Whether the table has reported {@link Risk#CERTAIN}, so that the request is checked frequently. */
        private boolean isUrgent;

        private long sinceNanos;
        private long dueNanos;
        private boolean isReported;
    }

    DeadlockCandidates(
            DeadlockDetector detector,
            LockEngine engine,
            Action action,
            DeadlockDetector.Listener listener,
            int maxPossible) {
        this.detector = detector;
        this.engine = engine;
        this.action = action;
        this.listener = listener;
        this.maxPossible = maxPossible;
    }

    /**
     * Checks new waiting requests and candidates that are due.
     *
     * @return nanoseconds until the next candidate is due
     */
    long check(long nowNanos) {
        List<WaitEvent> events = detector.take();
        if (detector.missed) {
            detector.missed = false;
            mustCheckAll = true;
        }
        if (!engine.resolvesDeadlocks()) {
            // Only the leader resolves deadlocks. If this node becomes the leader, it must check all waiting requests.
            candidates.clear();
            mustCheckAll = true;
            return Duration.ofSeconds(1).toNanos();
        }
        if (mustCheckAll) {
            mustCheckAll = false;
            checkAll(nowNanos);
        }
        for (WaitEvent event : events) {
            if (event.isResolved()) {
                end(event, nowNanos);
            } else {
                begin(event, nowNanos);
            }
        }
        return checkDueCandidates(nowNanos);
    }

    /**
     * Checks the tracked requests that are due, and stops tracking those that can no longer deadlock. Returns the
     * nanoseconds until the next check is due.
     */
    private long checkDueCandidates(long nowNanos) {
        long next = nowNanos + Duration.ofDays(1).toNanos();
        for (Iterator<Map.Entry<WaitEvent, Candidate>> all =
                        candidates.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<WaitEvent, Candidate> entry = all.next();
            Candidate candidate = entry.getValue();
            if (candidate.dueNanos - nowNanos <= 0 && !isAtRisk(entry.getKey(), candidate, nowNanos)) {
                all.remove();
            } else {
                next = Math.min(next, candidate.dueNanos);
            }
        }
        return next - nowNanos;
    }

    private void checkAll(long nowNanos) {
        TablePages pages = new TablePages(engine, ViewQuery.all(PAGE));
        while (pages.hasNext()) {
            for (LockView.Resource resource : pages.next().view().resources()) {
                for (LockView.Waiter waiter : resource.waiters()) {
                    begin(new WaitEvent(waiter.session(), waiter.name(), waiter.request(), false), nowNanos);
                }
            }
        }
    }

    private void begin(WaitEvent event, long nowNanos) {
        Candidate candidate = new Candidate();
        if (!candidates.containsKey(event)
                && isAtRisk(event, candidate, nowNanos)
                && (candidate.isUrgent || candidates.size() < maxPossible)) {
            candidates.put(event, candidate);
        }
    }

    /**
     * Checks the request, and breaks or reports its deadlock if it has persisted long enough.
     *
     * @return whether to check the request again
     */
    private boolean isAtRisk(WaitEvent event, Candidate candidate, long nowNanos) {
        WaitStatus status = engine.query(table -> table.checkWait(event.session(), event.resource(), event.request()));
        Deadlock before = candidate.deadlock;
        Deadlock now = status.deadlock();
        candidate.deadlock = now;
        candidate.isUrgent = status.risk() == Risk.CERTAIN;
        candidate.dueNanos = nowNanos + (candidate.isUrgent ? INTERVAL : LONG_INTERVAL).toNanos();
        if (now == null || before == null || now.isCertain() != before.isCertain()) {
            candidate.sinceNanos = nowNanos;
        } else if (nowNanos - candidate.sinceNanos >= (now.isCertain() ? CONFIRM_TIME : LONG_CONFIRM_TIME).toNanos()) {
            endOrReport(event, candidate, now, nowNanos);
        }
        if (status.risk() == Risk.UNKNOWN) {
            listener.onTooManySteps();
        }
        return candidate.isUrgent || status.risk() == Risk.POSSIBLE;
    }

    private void endOrReport(WaitEvent event, Candidate candidate, Deadlock deadlock, long nowNanos) {
        if (action == Action.END && deadlock.isCertain()) {
            candidate.dueNanos = nowNanos + LONG_INTERVAL.toNanos();
            engine.submit(nowMicros ->
                    new LockCommand.EndDeadlock(event.session(), event.resource(), event.request(), nowMicros));
        } else if (!candidate.isReported) {
            candidate.isReported = true;
            listener.onReported(deadlock);
        }
    }

    private void end(WaitEvent event, long nowNanos) {
        Candidate ended = candidates.remove(new WaitEvent(event.session(), event.resource(), event.request(), false));
        if (ended != null && ended.deadlock != null) {
            listener.onEnded(ended.deadlock);
        }
        // Check all candidates again now, because their cycles may have included this request.
        candidates.values().forEach(candidate -> candidate.dueNanos = Math.min(candidate.dueNanos, nowNanos));
    }
}
