package io.flomd.observability;

import io.flomd.engine.DeadlockDetector;
import io.flomd.table.model.Deadlock;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts and logs deadlocks, and adds them to the journal. */
public final class DeadlockReports implements DeadlockDetector.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DeadlockReports.class);
    private static final String EVENT = "deadlock";

    private final BiConsumer<String, String> events;
    private final SafeCounter ended;
    private final SafeCounter reported;
    private final SafeCounter givenUp;

    /** @param events accepts the type and text of an event */
    public DeadlockReports(Meters meters, BiConsumer<String, String> events) {
        this.events = events;
        this.ended = meters.counter(LockMeters.DEADLOCKS, "ended");
        this.reported = meters.counter(LockMeters.DEADLOCKS, "reported");
        this.givenUp = meters.counter(LockMeters.DEADLOCKS, "too-many-steps");
    }

    @Override
    public void onEnded(Deadlock deadlock) {
        ended.increment();
        LOG.warn("broke a deadlock by refusing the first of these requests: {}", deadlock.describe());
        events.accept(EVENT, "ended: " + deadlock.describe());
    }

    @Override
    public void onReported(Deadlock deadlock) {
        reported.increment();
        String what = deadlock.isCertain() ? "deadlock detected" : "possible deadlock (not all tasks are known)";
        LOG.warn("{}, left for an operator to resolve: {}", what, deadlock.describe());
        events.accept(EVENT, (deadlock.isCertain() ? "not ended: " : "possible: ") + deadlock.describe());
    }

    @Override
    public void onTooManySteps() {
        givenUp.increment();
    }
}
