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
 * Shuts down a server without resources and sessions. It checks at every third of the lifespan (FLoM protocol,
 * lifespan).
 */
public final class IdleShutdown implements AutoCloseable {
    private final BooleanSupplier isIdle;
    private final Runnable shutdown;
    private final FatalErrorHandler fatalErrors;
    private final ScheduledExecutorService timer;
    private @Nullable ScheduledFuture<?> check;

    /**
     * Runs {@code end} once. If a check or the shutdown fails, that is a fatal error, so that the process still ends.
     */
    public IdleShutdown(BooleanSupplier isIdle, Runnable shutdown, FatalErrorHandler fatalErrors) {
        this.isIdle = isIdle;
        this.shutdown = shutdown;
        this.fatalErrors = fatalErrors;
        this.timer = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("flom-idle-shutdown", true));
    }

    /** Shuts the server down when it has been idle for about this time. Ignores 0 and less. */
    public synchronized void after(long lifespanMillis) {
        // Ignored while the server is shutting down.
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
            fatalErrors.onFatalError("the end of an idle server", e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
