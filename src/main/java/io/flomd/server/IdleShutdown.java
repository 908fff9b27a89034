package io.flomd.server;

import io.flomd.engine.FatalErrorHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shuts the server down when it has no resources and no sessions. Like the FLoM daemon, it checks three times per
 * configured lifespan.
 */
public final class IdleShutdown implements AutoCloseable {
    private final BooleanSupplier isIdle;
    private final Runnable shutdown;
    private final FatalErrorHandler fatalErrors;
    private final ScheduledExecutorService timer;
    private @Nullable ScheduledFuture<?> check;

    /**
     * Creates an instance that runs {@code shutdown} at most once. A failure of the check or of the shutdown is
     * reported as a fatal error, so that the process exits anyway.
     */
    public IdleShutdown(BooleanSupplier isIdle, Runnable shutdown, FatalErrorHandler fatalErrors) {
        this.isIdle = isIdle;
        this.shutdown = shutdown;
        this.fatalErrors = fatalErrors;
        this.timer = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-idle-shutdown", true));
    }

    /**
     * Starts to check periodically whether the server is idle, three times per lifespan. If the lifespan is 0 or less,
     * this method does nothing.
     */
    public synchronized void after(long lifespanMillis) {
        // Do nothing if no lifespan is set, or if the server is already shutting down.
        if (lifespanMillis <= 0 || timer.isShutdown()) {
            return;
        }
        if (check != null) {
            check.cancel(false);
        }
        long periodMillis = lifespanMillis > 3 ? lifespanMillis / 3 : lifespanMillis;
        check = timer.scheduleWithFixedDelay(this::checkOnce, periodMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    private void checkOnce() {
        try {
            if (isIdle.getAsBoolean()) {
                timer.shutdown();
                shutdown.run();
            }
        } catch (RuntimeException | Error e) {
            fatalErrors.onFatalError("the idle shutdown", e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
