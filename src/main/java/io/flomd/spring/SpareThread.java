package io.flomd.spring;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * Gives a scheduler one more thread while one of its threads waits for a job's lock or a server. Spring Boot's
 * scheduler has only one, so all other tasks would stop. A call that does not have to wait changes nothing, because
 * tasks may rely on running one after another.
 */
final class SpareThread implements AutoCloseable {
    /** An instance that loses the race for a run has left the queue by then. */
    private static final long DELAY_MILLIS = 1_000;

    private final @Nullable ScheduledThreadPoolExecutor pool;

    // These fields are guarded by the pool.
    private boolean isAdded;
    private boolean isClosed;

    /** Begins a wait of the current thread, which need not belong to any of the schedulers. */
    SpareThread(ObjectProvider<ThreadPoolTaskScheduler> schedulers) {
        // Only its name says to which scheduler a thread belongs.
        String name = Thread.currentThread().getName();
        pool = schedulers.stream()
                .filter(scheduler -> name.matches(Pattern.quote(scheduler.getThreadNamePrefix()) + "\\d+"))
                .map(ThreadPoolTaskScheduler::getScheduledThreadPoolExecutor)
                .findFirst()
                .orElse(null);
        if (pool != null) {
            CompletableFuture.delayedExecutor(DELAY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> add(pool));
        }
    }

    private void add(ScheduledThreadPoolExecutor to) {
        synchronized (to) {
            if (!isClosed) {
                isAdded = true;
                to.setCorePoolSize(to.getCorePoolSize() + 1);
            }
        }
    }

    @Override
    public void close() {
        if (pool == null) {
            return;
        }
        synchronized (pool) {
            isClosed = true;
            if (isAdded) {
                pool.setCorePoolSize(pool.getCorePoolSize() - 1);
            }
        }
    }
}
