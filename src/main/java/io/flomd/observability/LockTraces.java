package io.flomd.observability;

import io.flomd.engine.EngineObserver;
import io.flomd.engine.HoldEnd;
import io.flomd.engine.HoldEnds;
import io.flomd.engine.LockSession;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import io.micrometer.observation.ObservationRegistry;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Traces the locks of this node's clients as {@link LockTrace}s. Observation handlers may be slow, so they run on a
 * separate thread. The limit on the number of traced locks also bounds that thread's queue. Tracing stops if a handler
 * fails.
 */
public final class LockTraces implements EngineObserver, RequestTraces, AutoCloseable {
    static final String MAX_TRACED_LOCKS = "max-traced-locks";

    private static final Logger LOG = LoggerFactory.getLogger(LockTraces.class);
    private static final String LOST = "lost";
    private static final long CLOSE_LIMIT_MILLIS = 1000;

    private final ObservationRegistry registry;
    private final ExecutorService thread = new TracingThread();
    private final int maxTracedLocks;
    private final Meters meters;
    private final SafeCounter failures;
    private final NavigableMap<LockKey, LockTrace> traces = new ConcurrentSkipListMap<>();
    /** Number of traces whose last observation has not ended. */
    private final AtomicInteger traced = new AtomicInteger();

    private volatile boolean failed;

    /** Identifies a lock. Keys are ordered by session, so that the locks of one session form a range. */
    private record LockKey(SessionId session, long request) implements Comparable<LockKey> {
        @Override
        public int compareTo(LockKey other) {
            int bySession = session.compareTo(other.session);
            return bySession != 0 ? bySession : Long.compare(request, other.request);
        }
    }

    /** @param maxTracedLocks maximum number of locks, held or awaited, that are traced at the same time */
    public LockTraces(ObservationRegistry registry, int maxTracedLocks, Meters meters) {
        this.registry = registry;
        this.maxTracedLocks = maxTracedLocks;
        this.meters = meters;
        this.failures = meters.counter(LockMeters.METERS_FAILED);
        meters.registerLimit(MAX_TRACED_LOCKS, maxTracedLocks);
    }

    @Override
    public void onRequest(
            SessionInfo client, LockSession session, AcquireRequest request, @Nullable String traceparent) {
        begin(client, session.id(), session.nextNumber(), request, traceparent);
    }

    /** Starts a trace for a lease's lock request. If the client repeats the request, no new trace is started. */
    @Override
    public void onLeaseRequest(
            SessionInfo client, SessionId lease, long number, AcquireRequest request, @Nullable String traceparent) {
        if (!traces.containsKey(new LockKey(lease, number))) {
            begin(client, lease, number, request, traceparent);
        }
    }

    private void begin(
            SessionInfo client, SessionId session, long number, AcquireRequest request, @Nullable String traceparent) {
        if (failed) {
            return;
        }
        if (traced.incrementAndGet() > maxTracedLocks) {
            traced.decrementAndGet();
            meters.limitReached(MAX_TRACED_LOCKS);
            return;
        }
        LockTrace trace = new LockTrace(registry, client, session, request, traceparent);
        LockTrace ignored = traces.put(new LockKey(session, number), trace);
        if (ignored != null) {
            // A trace with the same request number already exists. This happens only if the session had ended and
            // ignored the earlier request, so end that trace.
            end(ignored, LOST);
        }
        run(trace::begin);
    }

    /**
     * Ends the traces of a session. This is needed on a node that was partitioned from its cluster, because the engine
     * of such a node does not tell observers that the session has ended.
     */
    @Override
    public void onSessionEnded(SessionId session) {
        traces.subMap(new LockKey(session, 0), new LockKey(session, Long.MAX_VALUE))
                .keySet()
                .forEach(lock -> end(session, lock.request, LOST));
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        if (!traces.isEmpty()) {
            HoldEnds ends = HoldEnds.in(effects);
            for (int i = 0; i < effects.size(); i++) {
                onEffect(ends, effects.get(i));
            }
        }
    }

    /** Updates the trace for one effect. Effects that do not change the state of a request are ignored. */
    private void onEffect(HoldEnds ends, LockEffect effect) {
        if (effect instanceof LockEffect.Granted granted) {
            granted(granted.session(), granted.request(), granted.token());
        } else if (effect instanceof LockEffect.Refused refused) {
            end(refused.session(), refused.request(), MeterNames.of(refused.refusal()));
        } else if (effect instanceof LockEffect.WaitEnded ended) {
            end(ended.session(), ended.request(), "abandoned");
        } else if (effect instanceof LockEffect.Released released) {
            end(released.session(), released.request(), outcome(ends.lossOf(effect), "released"));
        } else if (effect instanceof LockEffect.SessionEnded ended) {
            onSessionEnded(ended.session());
        } else if (effect instanceof LockEffect.Expired expired) {
            end(expired.session(), expired.request(), "expired");
        } else if (effect instanceof LockEffect.Kept kept) {
            end(kept.session(), kept.request(), outcome(ends.lossOf(effect), "kept"));
        } else if (effect instanceof LockEffect.LeaseReply reply) {
            LeasedLock lock = reply.lock();
            if (lock != null && reply.status() == LeaseStatus.HELD) {
                // Record the grant now in case this node has not seen it. The lock may have been granted while the
                // client was connected to another node.
                granted(reply.session(), reply.request(), lock.token());
            } else if (reply.status() != LeaseStatus.WAITING) {
                end(reply.session(), reply.request(), MeterNames.of(reply.status()));
            }
        }
    }

    private static String outcome(@Nullable HoldEnd loss, String usual) {
        if (loss == null) {
            return usual;
        }
        return loss == HoldEnd.REVOKED ? "revoked" : LOST;
    }

    private void granted(SessionId session, long request, long token) {
        LockTrace trace = traces.get(new LockKey(session, request));
        if (trace != null) {
            run(() -> trace.granted(token));
        }
    }

    private void end(SessionId session, long request, String outcome) {
        LockTrace trace = traces.remove(new LockKey(session, request));
        if (trace != null) {
            end(trace, outcome);
        }
    }

    private void end(LockTrace trace, String outcome) {
        run(() -> {
            trace.end(outcome);
            traced.decrementAndGet();
        });
    }

    private void run(Runnable step) {
        thread.execute(() -> {
            if (failed) {
                return;
            }
            try {
                step.run();
            } catch (RuntimeException | LinkageError e) {
                // Turn tracing off after a failure. Users add their own tracing libraries, which may be incompatible
                // with this server.
                failed = true;
                traces.clear();
                failures.increment();
                LOG.error("tracing failed and has been disabled; clients are still served", e);
            }
        });
    }

    int traced() {
        return traced.get();
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_LIMIT_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("the last traces were dropped: their handlers took more than {} ms", CLOSE_LIMIT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The thread that runs the observation handlers. When its queue is empty, the thread sleeps briefly and checks
     * again before it blocks. The threads that serve lock requests then rarely have to wake it, which would take longer
     * than granting a lock. Tasks submitted after shutdown are dropped.
     */
    private static final class TracingThread extends ThreadPoolExecutor {
        /**
         * How long the tracing thread sleeps when its queue is empty. The start or end of a span is delayed by at most
         * this time.
         */
        private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

        TracingThread() {
            super(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory("flom-tracing", true),
                    new DiscardPolicy());
        }

        @Override
        protected void afterExecute(Runnable task, Throwable failure) {
            super.afterExecute(task, failure);
            if (getQueue().isEmpty()) {
                LockSupport.parkNanos(this, PAUSE_NANOS);
            }
        }
    }
}
