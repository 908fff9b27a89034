package io.flomd.cli;

import io.flomd.cli.process.Launcher;
import io.flomd.cli.terminal.CommandContext;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A shutdown hook that withdraws a pending lease request if flom is terminated before its command starts. Otherwise the
 * server would still grant the lock to the lease, and other clients would be blocked until the lease expires.
 */
final class CancelOnShutdown extends Thread implements AutoCloseable {
    /** The maximum time for which the hook delays the shutdown if the server does not answer. */
    private static final int LIMIT_SECONDS = 3;

    private final Thread caller = Thread.currentThread();
    private final CountDownLatch done = new CountDownLatch(1);
    private boolean ended;

    private CancelOnShutdown() {
        super("flom-withdrawal");
    }

    /**
     * Registers a shutdown hook that interrupts the calling thread and waits until that thread has closed its client.
     *
     * @return the hook, or null if flom is embedded in another program
     */
    static @Nullable CancelOnShutdown begin(CommandContext context, @Nullable Launcher launcher) {
        if (!context.ownsProcess()) {
            return null;
        }
        if (launcher != null) {
            launcher.runShutdownHooks();
        }
        CancelOnShutdown hook = new CancelOnShutdown();
        Runtime.getRuntime().addShutdownHook(hook);
        return hook;
    }

    @Override
    public void run() {
        caller.interrupt();
        try {
            done.await(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            interrupt();
        }
    }

    /**
     * Removes the hook, because the caller is responsible for the lock from now on.
     *
     * @throws InterruptedException if the JVM is already shutting down
     */
    void end() throws InterruptedException {
        if (!ended && !remove()) {
            throw new InterruptedException();
        }
        ended = true;
    }

    private boolean remove() {
        try {
            return Runtime.getRuntime().removeShutdownHook(this);
        } catch (IllegalStateException ending) {
            return false;
        }
    }

    /**
     * Removes the hook. If the JVM is already shutting down, lets the shutdown proceed and never returns, so that the
     * shutdown determines the exit status.
     */
    @Override
    public void close() {
        if (ended || remove()) {
            return;
        }
        done.countDown();
        while (true) {
            try {
                Thread.sleep(Long.MAX_VALUE);
            } catch (InterruptedException again) {
                // Keep sleeping until the JVM exits.
            }
        }
    }
}
