package io.flomd.cluster;

import io.flomd.engine.EngineTimer;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A timer that fires every few milliseconds, whatever deadline is set. A node must send heartbeats in real time, even
 * while a test stops the table's clock or advances it by hours.
 */
final class PeriodicTimer implements EngineTimer {
    private static final long MILLIS = 10;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "beat");
        thread.setDaemon(true);
        return thread;
    });

    private Runnable onDue = () -> {};
    private boolean begun;

    @Override
    public void start(Runnable callBack) {
        onDue = callBack;
    }

    @Override
    public synchronized void set(long deadlineMicros) {
        if (!begun) {
            begun = true;
            executor.scheduleWithFixedDelay(onDue, 0, MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void fired() {
        // The timer is periodic, so there is nothing to reset.
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
