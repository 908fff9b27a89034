package io.flomd.architecture.tangled.client;

import java.util.concurrent.locks.ReentrantLock;

/** Violation: blocks while holding a monitor. */
final class Waits {
    private final ReentrantLock lock = new ReentrantLock();
    private boolean told;

    synchronized void await() throws InterruptedException {
        while (!told) {
            wait();
        }
    }

    synchronized void tell() {
        told = true;
        notifyAll();
    }

    synchronized void lockInside() {
        lock.lock();
        lock.unlock();
    }

    synchronized void lockDeepInside() {
        inOrder();
    }

    /** This method follows the rule and must not be reported. */
    void inOrder() {
        lock.lock();
        lock.unlock();
    }
}
