package io.flomd.client;

import io.flomd.client.transport.DaemonThread;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's loss listeners on a thread pool, so that a slow or failing listener blocks neither the client
 * nor other listeners. Thread-safe.
 */
final class ListenerCalls {
    static final int MAX_THREADS = 16;

    private static final long IDLE_MILLIS = 500;

    /** Created on first use, because most clients never lose a lock, and flom starts sooner without it. */
    private @Nullable ThreadPoolExecutor pool;

    private synchronized ThreadPoolExecutor pool() {
        if (pool == null) {
            pool = new ThreadPoolExecutor(
                    MAX_THREADS,
                    MAX_THREADS,
                    IDLE_MILLIS,
                    TimeUnit.MILLISECONDS,
                    new LinkedBlockingQueue<>(),
                    work -> DaemonThread.create("flom-listener", work));
            pool.allowCoreThreadTimeOut(true);
        }
        return pool;
    }

    /**
     * Runs the calls on the pool. If no thread can be created, runs them on the current thread, because every holder
     * must learn of its loss.
     */
    void run(List<Runnable> calls) {
        for (Runnable call : calls) {
            try {
                pool().execute(call);
            } catch (OutOfMemoryError noThread) {
                // FutureTask swallows any exception, so that the remaining listeners still run.
                new FutureTask<>(call, null).run();
            }
        }
    }
}
