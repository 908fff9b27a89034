package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLoss;
import io.flomd.client.LockLostException;
import io.micrometer.observation.Observation;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A held lock, together with the observation that measures how long it is held. */
final class ObservedLock {
    private final Thread holder = Thread.currentThread();
    /** Completed when the lock is released or lost. */
    final CompletableFuture<Void> end = new CompletableFuture<>();

    final FlomClient client;
    private final HeldLock lock;
    private final Observation hold;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private boolean isListening;
    private boolean interruptsHolder;
    private boolean hasInterruptedHolder;

    ObservedLock(FlomClient client, HeldLock lock, Observation hold) {
        this.client = client;
        this.lock = lock;
        this.hold = hold;
    }

    HeldLock held() {
        return lock;
    }

    /**
     * Checks that the lock is still held.
     *
     * @throws LockLostException if it is lost, or no server confirms it after this host has slept
     */
    void requireHeld() {
        if (!lock.isHeld()) {
            throw new LockLostException(
                    lock.resource().text(), Objects.requireNonNullElse(lock.loss(), LockLoss.UNCONFIRMED));
        }
    }

    /**
     * Arranges for the holding thread to be interrupted if the lock is lost, until {@link #stopInterrupting} is called.
     */
    void interruptHolderOnLoss() {
        boolean isFirst;
        synchronized (this) {
            interruptsHolder = true;
            isFirst = !isListening;
            isListening = true;
        }
        if (isFirst || lock.loss() != null) {
            lock.onLost(loss -> interruptHolder());
        }
    }

    private synchronized void interruptHolder() {
        if (interruptsHolder) {
            hasInterruptedHolder = true;
            holder.interrupt();
        }
    }

    /**
     * Stops interrupting the holder, and clears any interrupt that a loss has caused. The holding thread must call this
     * method. The interrupt is cleared because it could otherwise affect unrelated work, and the release reports the
     * loss anyway.
     */
    synchronized void stopInterrupting() {
        interruptsHolder = false;
        if (hasInterruptedHolder) {
            hasInterruptedHolder = false;
            Thread.interrupted();
        }
    }

    /** Releases the lock without reporting its loss. */
    void releaseQuietly() {
        try {
            release();
        } catch (LockLostException e) {
            // ObservedClient has already logged the loss.
            return;
        }
    }

    /** Releases the lock. Further calls do nothing. */
    void release() {
        stopInterrupting();
        if (isReleased.getAndSet(true)) {
            return;
        }
        String outcome = "failed";
        try {
            lock.release();
            outcome = "released";
        } catch (LockLostException e) {
            outcome = "lost";
            throw e;
        } finally {
            LockObservations.end(hold, outcome);
            end.complete(null);
        }
    }
}
