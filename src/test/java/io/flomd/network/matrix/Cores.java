package io.flomd.network.matrix;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets trials take turns at the work that needs all cores, such as starting processes. A trial that only waits holds no
 * turn. A trial that is under way goes before all new ones, so that few processes are alive at a time. Thread-safe.
 */
final class Cores {
    private final Lock admission = new ReentrantLock(true);
    private final Lock queue = new ReentrantLock(true);
    private final Lock turn = new ReentrantLock(true);

    interface Work {
        void run() throws IOException;
    }

    /** Sets up one new trial at a time. The work takes a turn for each of its steps. */
    void admit(Work work) throws IOException {
        holding(admission, work);
    }

    /** Runs the work while no other trial starts processes. */
    void use(Work work) throws IOException {
        holding(queue, () -> useNext(work));
    }

    /** Like {@link #use}, but goes before the trials that wait there. */
    void useNext(Work work) throws IOException {
        holding(turn, work);
    }

    private static void holding(Lock lock, Work work) throws IOException {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }
}
