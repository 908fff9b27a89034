package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Sends heartbeats to flomd on connections that hold or await a lock. TCP keepalive is not enough, because proxies
 * close idle connections despite it, and because the kernel still answers keepalive probes when the server process
 * hangs.
 *
 * <p>Each client has one heartbeat thread, which runs only while there are such connections. Thread-safe.
 */
final class Heartbeat implements Runnable {
    /** How long the server may take to answer a heartbeat, unless {@link ClientSettings#answerTimeout} is shorter. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(8);

    /** Number of checks per heartbeat interval. */
    private static final int CHECKS = 10;

    private final ConnectionPool pool;
    private final SleepDetector sleep;
    private final long quietNanos;
    private final long answerNanos;
    private final long intervalNanos;
    private final CountDownLatch closed = new CountDownLatch(1);

    @GuardedBy("this")
    private boolean running;

    Heartbeat(ConnectionPool pool, ClientSettings settings, SleepDetector sleep) {
        this.pool = pool;
        this.sleep = sleep;
        long beatNanos = Times.nanos(settings.heartbeat());
        intervalNanos = beatNanos / CHECKS;
        // The thread checks the connections only periodically. Subtract one check interval, so that a heartbeat is
        // never sent late.
        quietNanos = beatNanos - intervalNanos;
        answerNanos = Math.min(Times.nanos(ANSWER_LIMIT), Times.nanos(settings.answerTimeout()));
    }

    synchronized void watch() {
        if (intervalNanos > 0 && !running && closed.getCount() > 0) {
            DaemonThread.start("flom-heartbeat", this);
            running = true;
        }
    }

    @Override
    public void run() {
        for (List<Connection> all = next(); !all.isEmpty(); all = next()) {
            for (Connection connection : all) {
                connection.sendHeartbeat(quietNanos, answerNanos, sleep.lastWakeNanos());
            }
        }
    }

    /** Waits for the next check and returns the connections in use. An empty list tells the thread to exit. */
    private List<Connection> next() {
        boolean over;
        try {
            over = closed.await(intervalNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException neverInterrupted) {
            over = true;
        }
        synchronized (this) {
            List<Connection> all = over ? List.of() : pool.inUse();
            running = !all.isEmpty();
            return all;
        }
    }

    /** Whether the heartbeat thread is running. Used by tests. */
    synchronized boolean isRunning() {
        return running;
    }

    void close() {
        closed.countDown();
    }
}
