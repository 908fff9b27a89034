package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Owns the current lease of a client, and opens a new one on demand after the previous one was closed or lost.
 * Thread-safe.
 */
final class LeaseManager {
    static final int MAX_GIVEN_UP = 16;

    final LockAcquirer servers;
    final LeaseRpc rpc;
    final Duration ttl;
    final SleepDetector sleep;

    @GuardedBy("this")
    private final Deque<String> givenUp = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable LeaseRenewer renewer;

    @GuardedBy("this")
    private Set<LockHandle> leftLocks = Set.of();
    /** How long the lease outlives the client: null while the client is open, and zero after an ordinary close. */
    @GuardedBy("this")
    private @Nullable Duration left;

    LeaseManager(LockAcquirer servers, LeaseRpc rpc, Duration ttl, SleepDetector sleep) {
        this.servers = servers;
        this.rpc = rpc;
        this.ttl = ttl;
        this.sleep = sleep;
    }

    /**
     * Returns the renewer of the current lease, and starts a new lease if there is none.
     *
     * @throws IllegalStateException if the client is closed
     */
    synchronized LeaseRenewer current() {
        if (left != null) {
            throw LockAcquirer.closedException();
        }
        LeaseRenewer present = renewer;
        if (present == null || present.lease.isOver()) {
            present = new LeaseRenewer(this);
            // Start before publishing the renewer, so that the next call retries if no thread can be created.
            present.start();
            renewer = present;
        }
        return present;
    }

    /** Queues a task for the renewer thread of the current lease. Returns false if the client is closed. */
    boolean defer(Runnable work) {
        try {
            boolean isTaken = false;
            while (!isTaken) {
                isTaken = current().lease.defer(work);
            }
            return true;
        } catch (IllegalStateException closed) {
            return false;
        }
    }

    synchronized @Nullable Duration leaseLeft() {
        return renewer == null ? null : renewer.lease.left(sleep.wokenNanos());
    }

    synchronized @Nullable String secret() {
        return renewer == null || renewer.lease.isOver() ? null : renewer.lease.secret;
    }

    synchronized Set<LockHandle> leftLocks() {
        return leftLocks;
    }

    synchronized boolean isEnding() {
        return left != null;
    }

    synchronized long leftMillis() {
        return left == null ? 0 : Times.millis(left);
    }

    /**
     * Remembers a lease that this client has abandoned, so that it is revoked on the next connection. Until then its
     * locks block other clients.
     */
    synchronized void giveUp(String secret) {
        givenUp.add(secret);
        if (givenUp.size() > MAX_GIVEN_UP) {
            givenUp.remove();
        }
    }

    synchronized List<String> givenUp() {
        return List.copyOf(givenUp);
    }

    synchronized void forget(String secret) {
        givenUp.remove(secret);
    }

    /**
     * Revokes the lease if the time is zero. Otherwise leaves it at the server for this time, with the given locks.
     * Waits for the server's confirmation, up to {@link ClientSettings#closeTimeout} in the first case and
     * {@link ClientSettings#answerTimeout} in the second.
     */
    void end(Duration time, Set<LockHandle> locks) {
        LeaseRenewer present;
        synchronized (this) {
            if (left == null) {
                left = time;
                leftLocks = locks;
            }
            present = renewer;
        }
        if (present != null) {
            if (time.isZero() && !present.lease.hasUnconfirmedReleases()) {
                // There are no releases to deliver, so abort any attempt to connect.
                servers.close();
            }
            present.awaitEnd(time.isZero() ? servers.settings.closeTimeout() : servers.settings.answerTimeout());
        }
    }
}
