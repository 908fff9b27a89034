package io.flomd.server;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs the expensive steps of one TLS handshake, which may wait for those of other clients. The client's time limit
 * starts again after each step. A handshake has few of them, so it always ends. Used on the event loop only.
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

    /** Ends the step after the event loop has handled its result, which Netty has passed on before. */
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

    /** Time that the server has waited for the client, in milliseconds; 0 while a step runs. */
    long clientMillis() {
        return isRunning() ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitingForClientSinceNanos);
    }
}
