package io.flomd.spring;

import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockLostException;
import io.flomd.client.LockRequest;
import io.flomd.client.ThreadHold;
import io.micrometer.observation.Observation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A held lock, together with the observation that measures how long it is held. */
final class ObservedLock {

    /** Completed when the lock is released. */
    final CompletableFuture<Void> end = new CompletableFuture<>();

    private final FlomClient client;
    private final HeldLock lock;
    private final Observation hold;
    private final AtomicBoolean isReleased = new AtomicBoolean();

    ObservedLock(FlomClient client, HeldLock lock, Observation hold) {
        this.client = client;
        this.lock = lock;
        this.hold = hold;
    }

    HeldLock held() {
        return lock;
    }

    /** Hands the lock over to the current thread's record, which releases it. */
    ThreadHold toHold(LockRequest request) {
        return new ThreadHold(client, lock, request, this::release);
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
