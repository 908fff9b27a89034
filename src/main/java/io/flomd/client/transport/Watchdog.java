package io.flomd.client.transport;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Aborts a blocking operation that has no timeout of its own. Close the watchdog when the operation returns. */
public final class Watchdog implements AutoCloseable {
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Future<?> timer;

    /**
     * Starts the timer.
     *
     * @param end aborts the operation when the timeout expires
     */
    public Watchdog(Duration limit, Runnable end) {
        timer = AsyncThreads.runAfter(Times.nanos(limit), () -> {
            if (isOver.compareAndSet(false, true)) {
                end.run();
            }
        });
    }

    /** Whether the timeout has expired. Meaningful only before {@link #close}. */
    public boolean hasExpired() {
        return isOver.get();
    }

    @Override
    public void close() {
        isOver.set(true);
        timer.cancel(false);
    }
}
