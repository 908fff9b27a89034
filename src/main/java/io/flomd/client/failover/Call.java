package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The context of one application call that acquires locks.
 *
 * @param startNanos the {@link System#nanoTime()} from which the request's timeout is measured
 * @param interruptible whether an interrupt aborts the call
 * @param trace the W3C {@code traceparent} of the calling thread, or null
 * @param task the task name for deadlock detection if the call acquires several locks one at a time; otherwise null
 * @param serverWait how long to wait for a server, or null if the settings decide
 */
public record Call(
        long startNanos,
        boolean interruptible,
        @Nullable String trace,
        @Nullable String task,
        @Nullable WaitRule serverWait) {
    public static Call begin(ClientSettings settings, boolean interruptible) {
        return new Call(System.nanoTime(), interruptible, traceOf(settings.traceparent()), null, null);
    }

    private static @Nullable String traceOf(@Nullable Supplier<@Nullable String> traceparent) {
        try {
            return traceparent == null ? null : traceparent.get();
        } catch (RuntimeException untraced) {
            return null;
        }
    }

    public Call forSeveralLocks() {
        return new Call(startNanos, interruptible, trace, ThreadTask.ofCall(), serverWait);
    }

    public Call waiting(WaitRule wait) {
        return new Call(startNanos, interruptible, trace, task, wait);
    }

    public Patience patience(ClientSettings settings, LockRequest request) {
        Patience.Limits limits = serverWait == null ? Patience.Limits.of(request, settings) : serverWait.limits();
        return new Patience(limits, request, settings, startNanos, System.nanoTime());
    }

    /**
     * Returns the patience of a call that acquires no lock. By default, it tries each address once within the limit.
     */
    public Patience patience(ClientSettings settings, Duration limit) {
        Patience.Limits limits = serverWait == null ? Patience.Limits.ofOneRound(limit) : serverWait.limits();
        Patience patience = new Patience(limits, null, settings, startNanos, startNanos);
        patience.finishesWork = serverWait != null && serverWait.finishesWork();
        return patience;
    }

    public void onOutage(FlomException why) {
        if (serverWait != null) {
            serverWait.onOutage().accept(why);
        }
    }

    /** Runs the {@link WaitRule#queueWatch}. Returns the given time, or that of its next call if it is earlier. */
    public @Nullable Long watchQueue(@Nullable Long wakeNanos) {
        LongSupplier watch = serverWait == null ? null : serverWait.queueWatch();
        if (watch == null) {
            return wakeNanos;
        }
        return Times.earlier(watch.getAsLong(), wakeNanos == null ? Times.NEVER : wakeNanos);
    }

    /** Whether the call acquires several locks one at a time, through {@code SeveralLocks}. */
    public boolean isForSeveralLocks() {
        return task != null;
    }

    /**
     * Returns the task name that the server uses to detect deadlocks, or null if the request should be sent without
     * one.
     */
    public @Nullable String taskOf(LockRequest request, ClientSettings settings) {
        if (settings.task() != null || !settings.tokenWanted()) {
            return settings.task();
        }
        return request.isOwnedByThread() ? ThreadTask.name() : task;
    }
}
