package io.flomd.peers;

import io.flomd.client.ClientObserver;
import io.flomd.wire.FlomMessage.LockAnswer;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;

/**
 * Makes a flomd client with a lease wait for each release, as the other libraries do. The client itself receives the
 * confirmation in the background. Confirmations arrive in the order of the releases, so it is enough to count them.
 */
final class ConfirmedReleases implements ClientObserver {
    private static final Set<String> ACTIVE = Set.of("held", "waiting");

    private final Semaphore confirmations = new Semaphore(0, true);

    NamedLock of(Lock lock) {
        return new NamedLock(lock::lock, () -> {
            lock.unlock();
            confirmations.acquire();
        });
    }

    @Override
    public boolean seesMessages() {
        return false;
    }

    @Override
    public void onReceived(Object message) {
        if (message instanceof LockAnswer answer
                && answer.lease() != null
                && answer.lease().request() != 0
                && !ACTIVE.contains(answer.lease().state())) {
            confirmations.release();
        }
    }
}
