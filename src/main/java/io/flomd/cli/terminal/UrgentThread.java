package io.flomd.cli.terminal;

/**
 * A thread whose work must be done even if the thread cannot be started, for example because the command has used up
 * the user's process limit.
 */
public class UrgentThread extends Thread {
    public UrgentThread(String name) {
        super(name);
    }

    /** Starts this thread. If that fails, does its work on the calling thread. */
    @SuppressWarnings("DoNotCall") // run() public is the deliberate fallback
    public final void begin() {
        try {
            start();
        } catch (OutOfMemoryError noMoreThreads) {
            run();
        }
    }
}
