package io.flomd.server;

import io.flomd.observability.Meters;
import io.flomd.table.LockTable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Shuts a server down gracefully. New connections are rejected, waiting requests are refused, and holders get time to
 * finish. When the last holder is done or the timeout expires, the application exits and logs the clients that it had
 * to disconnect. Clients of other cluster nodes are not affected.
 *
 * <p>After a signal, a persistent server promises its clients that they keep their locks (ADR-28). Leases whose
 * renewals may not arrive get their promise early. All other clients get theirs after the drain, if they still live.
 *
 * <p>A drain starts in one of three ways: {@link #begin} on request of a client or operator, {@link #stop} when Spring
 * shuts down after a signal, or {@link #drainClients} when this node is to leave its cluster. They may overlap in any
 * order, and the server is drained only once. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // later steps are attached to the futures
public final class Drain implements SmartLifecycle {
    /**
     * Spring lifecycle phase of the drain. Higher phases stop first, so the drain runs before any component that serves
     * locks is stopped.
     */
    public static final int PHASE = FlomServer.PHASE + 256;

    /** Sent to every connection when draining begins. */
    enum Event {
        BEGUN
    }

    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);
    private static final String LIMIT = "drain-timeout";
    private static final String SHUTTING_DOWN = "the server is shutting down: ";
    /** Time allowed for sending refusals to waiting clients, even if the drain timeout is zero. */
    private static final long ANSWER_MILLIS = 1000;

    /** Time allowed for storing and sending the promises. It includes an election. */
    private static final long PROMISE_MILLIS = 5000;

    private final FlomServer server;
    private final Duration timeout;
    private final Meters meters;
    private final Runnable shutdown;
    private final Runnable announceRestart;
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private boolean begun;
    private volatile long beginNanos;
    private volatile boolean isImmediate;
    /** Whether a requested drain has ended. Nobody expects such a server back, so it promises nothing. */
    private volatile boolean isRetired;
    /** Whether {@link #drainClients} has disconnected all clients while the application keeps running. */
    private volatile boolean clientsDisconnected;
    /** Whether the shutdown of the application is scheduled or under way. */
    private final AtomicBoolean isShuttingDown = new AtomicBoolean();

    private volatile boolean running;

    /** Creates the drain of a server that does not announce its restart on its host. */
    public Drain(FlomServer server, Duration timeout, Meters meters, Runnable shutdown) {
        this(server, timeout, meters, shutdown, () -> {});
    }

    /**
     * @param timeout how long lock holders may take to finish. If it is 0, a drain started by a signal does not wait at
     *     all, and a drain started by {@link #begin} waits indefinitely
     * @param shutdown shuts the application down; must not block
     * @param announceRestart runs before each round of promises, while the port is still bound
     */
    public Drain(FlomServer server, Duration timeout, Meters meters, Runnable shutdown, Runnable announceRestart) {
        this.server = server;
        this.timeout = timeout;
        this.meters = meters;
        this.shutdown = shutdown;
        this.announceRestart = announceRestart;
        meters.registerLimit(LIMIT);
    }

    /**
     * Drains the server, then shuts the application down when the last holder has finished or the timeout has expired.
     * Does not block; may be called repeatedly.
     *
     * @param reason who requests it and why, for the log
     */
    public void begin(String reason) {
        beginOnce(SHUTTING_DOWN + reason);
        if (isShuttingDown.compareAndSet(false, true)) {
            // A server that replaces this one may not know the stopping locks.
            CompletableFuture<Void> over = finished.thenCompose(done -> server.stopped());
            if (!timeout.isZero()) {
                over.completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
            over.thenRun(() -> {
                isRetired = true;
                shutdown.run();
            });
        }
    }

    /**
     * Drains this node's clients but keeps the application running. With a timeout of 0, holders get no time to finish.
     * Does not block, and may be called repeatedly.
     *
     * @param reason who requests it and why, for the log
     * @return whether no client is left
     */
    public boolean drainClients(String reason) {
        if (beginOnce(reason)) {
            answered.copy()
                    .completeOnTimeout(null, ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                    .thenCompose(
                            known -> finished.copy().completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS))
                    .thenCompose(over -> {
                        logRemainingHolders();
                        return server.disconnectClients();
                    })
                    .thenRun(() -> {
                        clientsDisconnected = true;
                        // Complete the future explicitly. The engine does not report the end of sessions that were
                        // disconnected this way, so the future would not complete by itself.
                        finished.complete(null);
                    });
        }
        return clientsDisconnected;
    }

    /** Shuts the application down immediately, without answering clients or waiting for holders. Does not block. */
    public void shutDownNow() {
        isImmediate = true;
        answered.complete(null);
        finished.complete(null);
        shutdown.run();
    }

    public boolean isDraining() {
        return server.isDraining() && !clientsDisconnected;
    }

    /** Time since draining began, in seconds; 0 while the server accepts clients. */
    public double seconds() {
        return isDraining() ? (System.nanoTime() - beginNanos) / (double) TimeUnit.SECONDS.toNanos(1) : 0;
    }

    private synchronized boolean beginOnce(String reason) {
        if (begun) {
            return false;
        }
        begun = true;
        beginNanos = System.nanoTime();
        LOG.info("{}. Rejecting new clients and waiting requests; current holders may finish", reason);
        server.drain().thenRun(() -> {
            answered.complete(null);
            server.finished().thenRun(() -> finished.complete(null));
        });
        return true;
    }

    @Override
    public void start() {
        running = true;
    }

    /** Blocks until the last holder has finished or the timeout is over. */
    @Override
    public void stop() {
        running = false;
        isShuttingDown.set(true);
        if (isImmediate || clientsDisconnected || !server.isRunning()) {
            return;
        }
        boolean isExpectedBack = !isRetired;
        if (isExpectedBack && !timeout.isZero()) {
            announceRestart.run();
            server.conversations.engine().promiseLeases();
        }
        beginOnce(SHUTTING_DOWN + "it was told to stop");
        long spentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
        await(answered, ANSWER_MILLIS);
        await(finished, Math.max(0, timeout.toMillis() - spentMillis));
        if (isExpectedBack) {
            announceRestart.run();
            promise();
        }
        logRemainingHolders();
    }

    private void promise() {
        CompletableFuture<Void> promised = server.promise();
        await(promised, PROMISE_MILLIS);
        int absent = server.conversations.engine().query(LockTable::absence).sessions();
        if (!promised.isDone()) {
            LOG.warn("the promises were not confirmed within {} ms, so clients may lose their locks", PROMISE_MILLIS);
        } else if (absent > 0) {
            LOG.info("{} clients keep their locks until they return (flom.cluster.restart-grace)", absent);
        }
    }

    private void logRemainingHolders() {
        if (server.clients() > 0) {
            meters.limitReached(LIMIT);
            server.logRemainingHolders();
        }
    }

    private static void await(CompletableFuture<Void> future, long millis) {
        try {
            future.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // The drain has timed out, which is not an error. The remaining clients are disconnected when the server
            // stops.
        } catch (ExecutionException e) {
            throw new IllegalStateException("the clients could not be notified", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
