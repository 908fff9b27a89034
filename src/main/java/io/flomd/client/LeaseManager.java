package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Current lease of a client; creates a new one when it has ended. Thread-safe. */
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
    /** How long the lease outlives the client, 0 to end with it; null while the client is open. */
    @GuardedBy("this")
    private @Nullable Duration left;

    LeaseManager(LockAcquirer servers, LeaseRpc rpc, Duration ttl, SleepDetector sleep) {
        this.servers = servers;
        this.rpc = rpc;
        this.ttl = ttl;
        this.sleep = sleep;
    }

    /** @throws IllegalStateException if the client is closed */
    synchronized LeaseRenewer current() {
        if (left != null) {
            throw LockAcquirer.closedException();
        }
        LeaseRenewer present = renewer;
        if (present == null || present.lease.isOver()) {
            present = new LeaseRenewer(this);
            // Start first: if the system allows no more threads, the next call must try again.
            present.start();
            renewer = present;
        }
        return present;
    }

    /** Defers work to the thread of the current lease; returns false if the client is closed. */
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
     * Remembers a lease that this client has abandoned, to end it on the next connection. Until then its locks block
     * other clients.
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
     * Ends the lease, or detaches it for this time with these locks. Waits for the confirmation, at most
     * {@link ClientSettings#closeTimeout}, or {@link ClientSettings#answerTimeout} if locks stay.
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
                // No server has to learn anything, so do not wait for a connection.
                servers.close();
            }
            present.awaitEnd(time.isZero() ? servers.settings.closeTimeout() : servers.settings.answerTimeout());
        }
    }
}
