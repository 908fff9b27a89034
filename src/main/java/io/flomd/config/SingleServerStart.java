package io.flomd.config;

import io.flomd.server.FlomServer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.springframework.context.SmartLifecycle;

/**
 * Delays the lock port of a persistent single server until it has read its data. Scripts take the open port, or the
 * message that the server is up, as the signal to lock, and FLoM's clients do not try again.
 */
final class SingleServerStart implements SmartLifecycle {
    /** A slower start continues, so that supervisors find the server alive, and its health check gives the reason. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Duration POLL = Duration.ofMillis(2);

    private final BooleanSupplier hasStarted;
    private volatile boolean isRunning;

    SingleServerStart(BooleanSupplier hasStarted) {
        this.hasStarted = hasStarted;
    }

    @Override
    public void start() {
        long begin = System.nanoTime();
        while (!hasStarted.getAsBoolean() && System.nanoTime() - begin < LIMIT.toNanos()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return FlomServer.PHASE - 1;
    }
}
