package io.flomd.network.matrix;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets trials take turns at the work that needs all cores, such as starting processes. A trial that only waits holds no
 * turn. A trial that is under way goes before all new ones, so that few processes are alive at a time. Thread-safe.
 */
final class Cores {
    /** How long the clients of a trial can occupy all cores after its fault, because they all fail over at once. */
    private static final long REACTION_MILLIS = 15_000;

    private final Lock admission = new ReentrantLock(true);
    private final Lock queue = new ReentrantLock(true);
    private final Lock turn = new ReentrantLock(true);
    private volatile long busyUntil;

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

    /** Records a fault. The reactions of its clients outlast the turn in which it struck. */
    void onFault(long epochMillis) {
        busyUntil = epochMillis + REACTION_MILLIS;
    }

    /** Like {@link #use}, but first waits for the reactions to the latest fault, which would delay timed work. */
    void useTimed(Work work) throws IOException {
        holding(queue, () -> {
            Pause.until(busyUntil);
            useNext(work);
        });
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
