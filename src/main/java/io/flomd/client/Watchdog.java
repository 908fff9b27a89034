package io.flomd.client;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/** Time limit of a blocking operation. */
final class Watchdog implements AutoCloseable {
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final Future<?> timer;

    /** @param end ends the operation when the limit has passed */
    Watchdog(Duration limit, Runnable end) {
        timer = AsyncThreads.runAfter(Times.nanos(limit), () -> {
            if (isOver.compareAndSet(false, true)) {
                end.run();
            }
        });
    }

    /** Whether the limit has passed; only meaningful before {@link #close}. */
    boolean hasExpired() {
        return isOver.get();
    }

    @Override
    public void close() {
        isOver.set(true);
        timer.cancel(false);
    }
}
