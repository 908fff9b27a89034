package io.flomd.cli;

/**
 * A thread whose work must be done even if the thread cannot be started, for example because the command has used up
 * the user's process limit.
 */
class UrgentThread extends Thread {
    UrgentThread(String name) {
        super(name);
    }

    /** Starts this thread. If that fails, does its work on the calling thread. */
    @SuppressWarnings("DoNotCall") // run() is the deliberate fallback
    final void begin() {
        try {
            start();
        } catch (OutOfMemoryError noMoreThreads) {
            run();
        }
    }
}
