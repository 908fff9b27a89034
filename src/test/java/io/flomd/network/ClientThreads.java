package io.flomd.network;

import java.util.ArrayList;
import java.util.List;

/** A group of client threads that run in a loop until the group is closed. */
final class ClientThreads implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 10_000;

    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean ended;

    void start(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    /** Whether the group has been closed. Closing also interrupts the threads. */
    boolean isEnded() {
        return ended;
    }

    @Override
    public void close() throws InterruptedException {
        ended = true;
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join(PATIENCE_MILLIS);
        }
    }
}
