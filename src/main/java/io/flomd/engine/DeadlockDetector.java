package io.flomd.engine;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects deadlocks and breaks them. A background thread checks each request a short time after it begins to wait. Most
 * requests have been granted by then. Uncontended locks cause no work.
 */
public final class DeadlockDetector implements EngineObserver, AutoCloseable {
    /** Maximum number of queued events. If the queue overflows, the next search checks all waiting requests. */
    static final int MAX_EVENTS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(DeadlockDetector.class);
    /** Delay between the first event and the search. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final Action action;
    private final BlockingQueue<WaitEvent> events;
    /** Whether events may have been missed, so that the next search must check all waiting requests. */
    volatile boolean missed;

    private volatile boolean closed;
    /** The detector's thread while it waits for an event; null otherwise. */
    private volatile @Nullable Thread idle;

    private @Nullable Thread thread;

    public enum Action {
        /**
         * If a deadlock is certain, the detector breaks it by refusing its newest request. If a deadlock is only
         * possible, the detector just reports it.
         */
        END,
        REPORT,
        IGNORE
    }

    public interface Listener {
        /** Called when the deadlock's latest request was refused. */
        void onEnded(Deadlock deadlock);

        /**
         * Called once for each deadlock that is reported but not broken. Either the deadlock is not certain, or the
         * detector is configured not to break deadlocks.
         */
        void onReported(Deadlock deadlock);

        /** Called when the search for a request's deadlock took too many steps. */
        void onTooManySteps();
    }

    /** @param isResolved true if the request was refused because of a deadlock, false if it has begun to wait */
    record WaitEvent(SessionId session, ResourceName resource, long request, boolean isResolved) {}

    public DeadlockDetector(Action action) {
        this(action, MAX_EVENTS);
    }

    DeadlockDetector(Action action, int maxEvents) {
        this.action = action;
        this.events = new ArrayBlockingQueue<>(maxEvents);
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        if (action == Action.IGNORE) {
            return;
        }
        for (int i = 0; i < effects.size(); i++) {
            LockEffect effect = effects.get(i);
            if (effect instanceof LockEffect.Enqueued waits
                    && waits.resource().type().hasModes()) {
                record(new WaitEvent(waits.session(), waits.resource(), waits.request(), false));
            } else if (effect instanceof LockEffect.Refused refused && refused.refusal() == Refusal.DEADLOCK) {
                record(new WaitEvent(refused.session(), refused.resource(), refused.request(), true));
            }
        }
    }

    /** Triggers a full check, because this node has not observed the earlier commands of the cluster. */
    @Override
    public void onNode(int node) {
        missed = true;
        wake();
    }

    private void record(WaitEvent event) {
        if (!events.offer(event)) {
            missed = true;
        }
        wake();
    }

    private void wake() {
        Thread waiting = idle;
        if (waiting != null) {
            idle = null;
            LockSupport.unpark(waiting);
        }
    }

    List<WaitEvent> take() {
        List<WaitEvent> taken = new ArrayList<>();
        events.drainTo(taken);
        return taken;
    }

    public void start(LockEngine engine, Listener listener) {
        if (action == Action.IGNORE) {
            return;
        }
        DeadlockCandidates candidates =
                new DeadlockCandidates(this, engine, action, listener, DeadlockCandidates.MAX_POSSIBLE);
        Thread started = new Thread(() -> run(candidates), "flom-deadlocks");
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    private void run(DeadlockCandidates candidates) {
        while (!closed) {
            long begun = System.nanoTime();
            long pauseNanos = Long.MAX_VALUE;
            try {
                pauseNanos = candidates.check(begun);
            } catch (RuntimeException e) {
                LOG.error("deadlock detection failed; clients are not affected", e);
            }
            pause(pauseNanos, System.nanoTime() - begun);
        }
    }

    /**
     * Waits for an event, or until the next candidate is due. The pause lasts at least as long as the last search took,
     * so that searches do not keep clients from using the lock table.
     */
    private void pause(long nanos, long workedNanos) {
        long begun = System.nanoTime();
        idle = Thread.currentThread();
        if (events.isEmpty() && !missed && !closed) {
            LockSupport.parkNanos(this, nanos);
        }
        idle = null;
        if (!closed) {
            long pauseNanos = events.isEmpty()
                    ? workedNanos - (System.nanoTime() - begun)
                    : Math.max(PAUSE.toNanos(), workedNanos);
            LockSupport.parkNanos(this, pauseNanos);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
