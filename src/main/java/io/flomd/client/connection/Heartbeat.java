package io.flomd.client.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.ClientSettings;
import io.flomd.client.failover.SessionTimeout;
import io.flomd.client.transport.DaemonThread;
import io.flomd.client.transport.SleepDetector;
import io.flomd.client.transport.Times;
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
public final class Heartbeat implements Runnable {
    /**
     * The longest time between two checks. It must be small compared with the shortest session timeout, which is two
     * seconds.
     */
    static final long MAX_CHECK_NANOS = 100_000_000;

    /** Minimum number of checks per heartbeat interval. */
    private static final int CHECKS = 10;

    /**
     * How long the server may take to answer if the interval is so short that this detects a failure before the session
     * timeout does.
     */
    private static final long QUICK_ANSWER_NANOS = 8_000_000_000L;

    private final ConnectionPool pool;
    private final SleepDetector sleep;
    private final long quietNanos;
    private final long answerNanos;
    private final long intervalNanos;

    /** How long the thread waits for a connection to be used before it exits. */
    private final long idleNanos;

    private final CountDownLatch closed = new CountDownLatch(1);

    @GuardedBy("this")
    private boolean running;

    public Heartbeat(ConnectionPool pool, ClientSettings settings, SleepDetector sleep) {
        this.pool = pool;
        this.sleep = sleep;
        long beatNanos = Times.nanos(settings.heartbeat());
        idleNanos = beatNanos / CHECKS;
        intervalNanos = Math.min(idleNanos, MAX_CHECK_NANOS);
        // The thread checks the connections only periodically. Subtract one check interval, so that a heartbeat is
        // never sent late.
        quietNanos = beatNanos - intervalNanos;
        answerNanos = answerNanos(settings);
    }

    /** Returns the time after which a server that has not answered a message counts as failed. */
    static long answerNanos(ClientSettings settings) {
        long beatNanos = Times.nanos(settings.heartbeat());
        long limitNanos = Times.nanos(settings.answerTimeout());
        if (beatNanos < SessionTimeout.OF_CONNECTION.trustedNanos() - QUICK_ANSWER_NANOS) {
            limitNanos = Math.min(limitNanos, QUICK_ANSWER_NANOS);
        }
        // Allow some extra time, so that an unanswered request reports its own timeout before its connection ends.
        return limitNanos + beatNanos / CHECKS;
    }

    public synchronized void watch() {
        if (intervalNanos > 0 && !running && closed.getCount() > 0) {
            DaemonThread.start("flom-heartbeat", this);
            running = true;
        }
    }

    @Override
    public void run() {
        for (List<Connection> all = next(); !all.isEmpty(); all = next()) {
            for (Connection connection : all) {
                connection.sendHeartbeat(quietNanos, answerNanos, sleep);
            }
        }
    }

    /** Waits for the next check and returns the connections in use. An empty list tells the thread to exit. */
    private List<Connection> next() {
        long beginNanos = System.nanoTime();
        while (true) {
            boolean over = awaitCheck();
            synchronized (this) {
                List<Connection> all = over ? List.of() : pool.inUse();
                if (over || !all.isEmpty() || System.nanoTime() - beginNanos >= idleNanos) {
                    running = !all.isEmpty();
                    return all;
                }
            }
        }
    }

    /** Waits for the next check, and returns whether the client was closed. */
    private boolean awaitCheck() {
        try {
            return closed.await(intervalNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException neverInterrupted) {
            return true;
        }
    }

    /** Whether the heartbeat thread is running. Used by tests. */
    public synchronized boolean isRunning() {
        return running;
    }

    public void close() {
        closed.countDown();
    }
}
