package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Owns the current lease of a client, and opens a new one on demand after the previous one was closed or lost.
 * Thread-safe.
 */
final class LeaseManager {
    static final int MAX_ABANDONED = 16;

    final LockAcquirer acquirer;
    final LeaseRpc rpc;
    final Duration ttl;
    final SleepDetector sleep;

    @GuardedBy("this")
    private final Deque<Abandoned> abandoned = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable LeaseRenewer renewer;

    @GuardedBy("this")
    private Set<LockHandle> detachedLocks = Set.of();
    /** How long the lease outlives the client: null while the client is open, and zero after an ordinary close. */
    @GuardedBy("this")
    private @Nullable Duration detachTime;

    private record Abandoned(String secret, long stopByNanos) {}

    LeaseManager(LockAcquirer acquirer, LeaseRpc rpc, Duration ttl, SleepDetector sleep) {
        this.acquirer = acquirer;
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
        if (detachTime != null) {
            throw LockAcquirer.closedException();
        }
        LeaseRenewer present = renewer;
        if (present == null || present.lease.isOver()) {
            present = new LeaseRenewer(this);
            // Start the renewer before storing it in the field, so that the next call retries if no thread can be
            // created.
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
        return renewer == null ? null : renewer.lease.left(sleep.lastWakeNanos());
    }

    synchronized @Nullable String secret() {
        return renewer == null || renewer.lease.isOver() ? null : renewer.lease.secret;
    }

    synchronized Set<LockHandle> detachedLocks() {
        return detachedLocks;
    }

    synchronized boolean isClosing() {
        return detachTime != null;
    }

    synchronized long detachMillis() {
        return detachTime == null ? 0 : Times.millis(detachTime);
    }

    /**
     * Remembers a lease that this client has abandoned, so that it is revoked on the next connection. Until the lease
     * is revoked or expires, its locks block other clients.
     *
     * @param stopByNanos the moment until which its holders may still be working, so that it must not be revoked
     */
    synchronized void abandon(String secret, long stopByNanos) {
        abandoned.add(new Abandoned(secret, stopByNanos));
        if (abandoned.size() > MAX_ABANDONED) {
            abandoned.remove();
        }
    }

    /** Returns the secrets of the abandoned leases that may be revoked now. */
    synchronized List<String> abandoned() {
        List<String> secrets = new ArrayList<>();
        for (Abandoned lease : abandoned) {
            if (System.nanoTime() - lease.stopByNanos >= 0) {
                secrets.add(lease.secret);
            }
        }
        return secrets;
    }

    synchronized void forget(String secret) {
        abandoned.removeIf(lease -> lease.secret.equals(secret));
    }

    /**
     * Revokes the lease, or detaches this client from it. If {@code time} is zero, the lease is revoked, and this
     * method waits up to {@link ClientSettings#closeTimeout} for the server's confirmation. Otherwise the server keeps
     * the lease and the given locks for that time, and this method waits up to {@link ClientSettings#answerTimeout}.
     */
    void end(Duration time, Set<LockHandle> locks) {
        LeaseRenewer present;
        synchronized (this) {
            if (detachTime == null) {
                detachTime = time;
                detachedLocks = locks;
            }
            present = renewer;
        }
        if (present != null) {
            if (time.isZero() && !present.lease.hasUnconfirmedReleases()) {
                // There are no releases to deliver, so abort any attempt to connect.
                acquirer.close();
            }
            present.awaitEnd(time.isZero() ? acquirer.settings.closeTimeout() : acquirer.settings.answerTimeout());
        }
    }
}
