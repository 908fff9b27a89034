package io.flomd.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Call of the application that acquires locks.
 *
 * @param startNanos start of its time limit, as {@link System#nanoTime()}
 * @param interruptible whether an interrupt ends it
 * @param trace trace of the calling thread; null for none
 * @param task task that waits for nothing after the call has all its locks; null unless the client acquires them one by
 *     one
 */
record Call(
        long startNanos,
        boolean interruptible,
        @Nullable String trace,
        @Nullable String task) {
    static Call begin(ClientSettings settings, boolean interruptible) {
        return new Call(System.nanoTime(), interruptible, traceOf(settings.traceparent()), null);
    }

    private static @Nullable String traceOf(@Nullable Supplier<@Nullable String> traceparent) {
        try {
            return traceparent == null ? null : traceparent.get();
        } catch (RuntimeException untraced) {
            return null;
        }
    }

    Call forSeveralLocks() {
        return new Call(startNanos, interruptible, trace, ThreadTask.ofCall());
    }

    /** Whether {@link SeveralLocks} makes the request. */
    boolean isForSeveralLocks() {
        return task != null;
    }

    /** Returns the task that waits with the request; null if it is unknown, or the server must not learn it. */
    @Nullable
    String taskOf(LockRequest request, ClientSettings settings) {
        if (settings.task() != null || !settings.tokenWanted()) {
            return settings.task();
        }
        return request.isOwnedByThread() ? ThreadTask.name() : task;
    }
}
