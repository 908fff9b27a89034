package io.flomd.engine;

import io.flomd.engine.DeadlockDetector.Action;
import io.flomd.engine.DeadlockDetector.Note;
import io.flomd.table.Deadlock;
import io.flomd.table.LockCommand;
import io.flomd.table.ViewQuery;
import io.flomd.table.WaitStatus;
import io.flomd.table.WaitStatus.Risk;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Waiting requests that may be the latest one in a deadlock cycle.
 *
 * <p>A cycle closes when its latest request begins to wait, or while that request waits. So each request is checked
 * when it begins to wait, and again while the table finds it at risk. Not thread-safe.
 */
final class DeadlockCandidates {
    /** Age at which a deadlock is ended. The table may not know yet that a client has withdrawn a request. */
    static final Duration CONFIRM_TIME = Duration.ofMillis(40);
    /** Age at which a possible deadlock is reported: a cycle with unknown tasks may resolve without help. */
    static final Duration LONG_CONFIRM_TIME = Duration.ofSeconds(9);
    /** Interval between two checks of an {@linkplain Case#isUrgent urgent} request. */
    static final Duration INTERVAL = Duration.ofMillis(20);
    /** Interval between two checks of other requests, and the time that a command has to end a deadlock. */
    static final Duration LONG_INTERVAL = Duration.ofMillis(500);
    /** Above this number of candidates, only urgent ones are added. */
    static final int MAX_POSSIBLE = 10_000;

    private static final int PAGE = 1_000;

    private final DeadlockDetector detector;
    private final LockEngine engine;
    private final Action action;
    private final DeadlockDetector.Listener listener;
    private final int maxPossible;
    private final Map<Note, Case> cases = new LinkedHashMap<>();
    /** Whether requests may wait that were never checked here. */
    private boolean mustCheckAll;

    private static final class Case {
        /** Deadlock that the last check found, if any. */
        private @Nullable Deadlock deadlock;

        /** Whether a known task may bring the request into a deadlock. */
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
        List<Note> notes = detector.take();
        if (detector.missed) {
            detector.missed = false;
            mustCheckAll = true;
        }
        if (!engine.resolvesDeadlocks()) {
            // A node that becomes leader checks all waiting requests.
            cases.clear();
            mustCheckAll = true;
            return Duration.ofSeconds(1).toNanos();
        }
        if (mustCheckAll) {
            mustCheckAll = false;
            checkAll(nowNanos);
        }
        for (Note note : notes) {
            if (note.isEnd()) {
                end(note, nowNanos);
            } else {
                begin(note, nowNanos);
            }
        }
        long next = nowNanos + Duration.ofDays(1).toNanos();
        for (Iterator<Map.Entry<Note, Case>> all = cases.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Note, Case> entry = all.next();
            Case seen = entry.getValue();
            if (seen.dueNanos - nowNanos <= 0 && !isAtRisk(entry.getKey(), seen, nowNanos)) {
                all.remove();
            } else {
                next = Math.min(next, seen.dueNanos);
            }
        }
        return next - nowNanos;
    }

    private void checkAll(long nowNanos) {
        new TablePages(engine, ViewQuery.all(PAGE))
                .forEachRemaining(page -> page.view()
                        .resources()
                        .forEach(resource -> resource.waiters()
                                .forEach(waiter -> begin(
                                        new Note(waiter.session(), waiter.name(), waiter.request(), false),
                                        nowNanos))));
    }

    private void begin(Note note, long nowNanos) {
        Case seen = new Case();
        if (!cases.containsKey(note)
                && isAtRisk(note, seen, nowNanos)
                && (seen.isUrgent || cases.size() < maxPossible)) {
            cases.put(note, seen);
        }
    }

    /**
     * Checks the request, and ends or reports its deadlock if that is old enough.
     *
     * @return whether to check the request again
     */
    private boolean isAtRisk(Note note, Case seen, long nowNanos) {
        WaitStatus status = engine.query(table -> table.checkWait(note.session(), note.resource(), note.request()));
        Deadlock before = seen.deadlock;
        Deadlock now = status.deadlock();
        seen.deadlock = now;
        seen.isUrgent = status.risk() == Risk.CERTAIN;
        seen.dueNanos = nowNanos + (seen.isUrgent ? INTERVAL : LONG_INTERVAL).toNanos();
        if (now == null || before == null || now.isCertain() != before.isCertain()) {
            seen.sinceNanos = nowNanos;
        } else if (nowNanos - seen.sinceNanos >= (now.isCertain() ? CONFIRM_TIME : LONG_CONFIRM_TIME).toNanos()) {
            endOrReport(note, seen, now, nowNanos);
        }
        if (status.risk() == Risk.UNKNOWN) {
            listener.onTooManySteps();
        }
        return seen.isUrgent || status.risk() == Risk.POSSIBLE;
    }

    private void endOrReport(Note note, Case seen, Deadlock deadlock, long nowNanos) {
        if (action == Action.END && deadlock.isCertain()) {
            seen.dueNanos = nowNanos + LONG_INTERVAL.toNanos();
            engine.submit(nowMicros ->
                    new LockCommand.EndDeadlock(note.session(), note.resource(), note.request(), nowMicros));
        } else if (!seen.isReported) {
            seen.isReported = true;
            listener.onReported(deadlock);
        }
    }

    private void end(Note note, long nowNanos) {
        Case ended = cases.remove(new Note(note.session(), note.resource(), note.request(), false));
        if (ended != null && ended.deadlock != null) {
            listener.onEnded(ended.deadlock);
        }
        // Before table level 3, the command may have refused another request than the one it names.
        cases.values().forEach(seen -> seen.dueNanos = Math.min(seen.dueNanos, nowNanos));
    }
}
