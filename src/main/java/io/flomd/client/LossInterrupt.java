package io.flomd.client;

import io.flomd.client.connection.Losses;

/**
 * Interrupts the thread that created it when a lock is lost. Thread-safe.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 */
public final class LossInterrupt {
    private final Thread holder = Thread.currentThread();
    private final HeldLock lock;
    private final boolean includesExpiry;
    private boolean isListening;
    private int starts;
    private boolean hasInterrupted;

    /**
     * Creates an instance that is not yet started.
     *
     * @param includesExpiry whether the end of the lock's maximum hold time causes an interrupt too
     */
    public LossInterrupt(HeldLock lock, boolean includesExpiry) {
        this.lock = lock;
        this.includesExpiry = includesExpiry;
    }

    /** Enables the interrupt until the matching {@link #stop}. */
    public synchronized void start() {
        starts++;
        if (!isListening || lock.loss() != null) {
            isListening = true;
            lock.onLost(this::interrupt);
        }
    }

    private synchronized void interrupt(LockLoss loss) {
        if (starts > 0 && (includesExpiry || !Losses.isEndOfHoldTime(loss))) {
            hasInterrupted = true;
            holder.interrupt();
        }
    }

    /**
     * Undoes all starts for a lock that is no longer held and whose holder may never call {@link #stop}. The interrupt
     * is delivered now, so that it cannot reach the thread's next task.
     */
    public synchronized void finish() {
        LockLoss loss = lock.loss();
        if (!hasInterrupted) {
            interrupt(loss == null ? LockLoss.UNCONFIRMED : loss);
        }
        starts = 0;
    }

    /** Undoes one {@link #start}. The last call clears the interrupt, which could otherwise affect unrelated work. */
    public synchronized void stop() {
        starts--;
        if (starts == 0 && hasInterrupted && Thread.currentThread() == holder) {
            hasInterrupted = false;
            Thread.interrupted();
        }
    }
}
