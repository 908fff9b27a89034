package io.flomd.server;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs the CPU-intensive steps of one TLS handshake on a shared pool, and measures how long the server has been waiting
 * for the client. A step may have to wait in the pool behind the steps of other clients. That delay is not the client's
 * fault, so the client's timeout restarts after each step. A handshake has only a few steps, so its total time is still
 * bounded. Use on the event loop only.
 */
final class HandshakeTasks implements Executor {
    private final Executor tasks;
    private final Executor eventLoop;
    private int unfinished;
    private long waitingForClientSinceNanos = System.nanoTime();

    HandshakeTasks(Executor tasks, Executor eventLoop) {
        this.tasks = tasks;
        this.eventLoop = eventLoop;
    }

    @Override
    public void execute(Runnable task) {
        unfinished++;
        tasks.execute(() -> {
            try {
                task.run();
            } finally {
                finish();
            }
        });
    }

    /**
     * Marks the current handshake step as finished. The update is queued on the event loop, so it runs after Netty has
     * handled the step's result.
     */
    private void finish() {
        try {
            eventLoop.execute(() -> {
                unfinished--;
                waitingForClientSinceNanos = System.nanoTime();
            });
        } catch (RejectedExecutionException e) {
            // The server has stopped and closed the connection.
        }
    }

    boolean isRunning() {
        return unfinished > 0;
    }

    /** Returns how long the server has been waiting for the client, in milliseconds; 0 while a step is running. */
    long clientMillis() {
        return isRunning() ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitingForClientSinceNanos);
    }
}
