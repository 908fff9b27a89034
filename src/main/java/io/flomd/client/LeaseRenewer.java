package io.flomd.client;

import io.flomd.client.transport.DaemonThread;
import io.flomd.client.transport.Times;
import io.flomd.wire.LeaseReplyAttributes;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one lease alive, using two threads.
 *
 * <p>The renewer thread connects to a server, renews the lease about three times per time to live, and fails over to
 * another server if a renewal is not confirmed. That thread may block on the network, so a separate expiry thread is
 * responsible for promptly reporting that the lease or a lock has expired.
 */
final class LeaseRenewer {

    /** Renewal intervals vary randomly by up to this fraction, so that many clients do not renew at the same time. */
    private static final double JITTER = 0.1;

    /** How often the renewer checks whether this host has slept. */
    private static final long CHECK_NANOS = Times.nanos(Duration.ofSeconds(1));

    private final LeaseManager manager;
    private final ClientSettings settings;
    private final LeaseRpc rpc;
    private final ChangeSignal changes = new ChangeSignal();
    final ClientLease lease;
    /** Servers that have failed or rejected the lease in the current round of connection attempts. */
    private final Set<String> avoided = new LinkedHashSet<>();

    /** The failure to report if no server accepts the lease in the current round. */
    private @Nullable FlomException failure;
    /** Why the last round of connection attempts failed, or null if no outage is known. */
    private volatile @Nullable FlomException outage;

    private long pauseNanos = Times.nanos(RetryPolicy.FIRST_PAUSE);
    private final long nodeNanos;

    /** The number of connections that the lease has used. */
    private long connections;
    /** Whether a server has confirmed the final message, which revokes the lease or detaches it from the client. */
    private volatile boolean finished;

    private volatile boolean over;

    LeaseRenewer(LeaseManager manager) {
        this.manager = manager;
        this.settings = manager.acquirer.settings;
        this.nodeNanos = Times.nanos(settings.nodeTimeout());
        this.rpc = manager.rpc;
        this.lease = new ClientLease(changes, manager::abandon);
    }

    void start() {
        DaemonThread.start("flom-lease", this::renewUntilEnd);
        DaemonThread.start("flom-lease-time", this::watchTime);
    }

    /**
     * Waits until a server has opened the lease.
     *
     * @throws FlomException if no server does so within {@link ClientSettings#tryTimeout}
     */
    void awaitOpen() {
        outage = null;
        long limit = Times.nanos(settings.tryTimeout());
        boolean isKnown =
                changes.awaitUninterruptibly(() -> lease.isOpen() || outage != null || over, System.nanoTime() + limit);
        FlomException why = outage;
        if (!isKnown) {
            throw new FlomException(ReturnCode.NETWORK_TIMEOUT, "no server opened the lease in time");
        } else if (!lease.isOpen()) {
            throw why == null ? LockAcquirer.closedException() : why.copy();
        }
    }

    @Nullable
    FlomException outage() {
        return outage;
    }

    void awaitEnd(Duration limit) {
        changes.announce();
        changes.awaitUninterruptibly(() -> over, System.nanoTime() + Times.nanos(limit));
    }

    private void watchTime() {
        while (!over) {
            long next = lease.nextExpiryNanos();
            changes.awaitUninterruptibly(
                    () -> over || lease.nextExpiryNanos() != next, next == Long.MAX_VALUE ? null : next);
            lease.onTime(System.nanoTime());
        }
    }

    /** Whether a server has confirmed the lease since this host last woke from sleep. */
    private boolean isConfirmed() {
        return lease.isConfirmedSince(manager.sleep.lastWakeNanos());
    }

    private void renewUntilEnd() {
        try {
            while (isNeeded() || hasFinalMessage()) {
                lease.runDeferred();
                Connection connection = reach();
                if (connection != null) {
                    maintain(connection);
                    connection.close();
                    lease.detach();
                }
            }
        } catch (IllegalStateException closed) {
            // The client is closed, and no server is reachable.
        } finally {
            over = true;
            lease.lose(LockLoss.CLOSED);
            changes.announce();
            lease.runDeferred();
        }
    }

    private boolean isNeeded() {
        return !lease.isOver() && !manager.isClosing();
    }

    /**
     * Whether a closing client still needs a server, either to deliver releases or to set how long the lease stays
     * valid after the client has closed.
     */
    private boolean hasFinalMessage() {
        return !lease.isOver() && !finished && (manager.detachMillis() > 0 || lease.hasUnconfirmedReleases());
    }

    /** Connects to a server that accepts the lease; returns null if none does now. */
    private @Nullable Connection reach() {
        Connection connection;
        try {
            connection = manager.acquirer.open(avoided);
        } catch (FlomException noServer) {
            onNoServer(failure == null ? noServer : failure, !avoided.isEmpty());
            return null;
        }
        try {
            begin(connection);
        } catch (FlomException why) {
            connection.close();
            avoided.add(connection.server());
            if (failure == null || RetryPolicy.classify(why) != RetryPolicy.Failure.REFUSED) {
                failure = why;
            }
            if (avoided.size() >= connection.addressCount()) {
                onNoServer(failure, connection.addressCount() > 1);
            }
            return null;
        }
        manager.acquirer.unresponsive.onAnswer(connection.server());
        avoided.clear();
        failure = null;
        outage = null;
        pauseNanos = Times.nanos(RetryPolicy.FIRST_PAUSE);
        return connection;
    }

    /**
     * Reports that a round of connection attempts has failed, and pauses before the next one.
     *
     * @param others whether there are several servers, in which case requests keep waiting for a while
     */
    private void onNoServer(FlomException why, boolean others) {
        avoided.clear();
        failure = null;
        outage = why;
        changes.announce();
        lease.onNoServer(why, RetryPolicy.waitsForElection(why, others) ? settings.answerTimeout() : Duration.ZERO);
        if (!lease.isOpen() && lease.closeIfUnused()) {
            return;
        }
        changes.awaitUninterruptibly(() -> !isNeeded() && !hasFinalMessage(), System.nanoTime() + pauseNanos);
        pauseNanos = RetryPolicy.nextPauseNanos(pauseNanos, RetryPolicy.MAX_LEASE_PAUSE);
    }

    /** Revokes abandoned leases, and opens or renews the current one. Throws if the server refuses. */
    private void begin(Connection connection) {
        connections++;
        connection.onLeaseAnswer(answer -> lease.onAnswer(connection, answer));
        connection.onEnd(end -> changes.announce());
        for (String old : manager.abandoned()) {

            rpc.ask(connection, old, 0L, rpc.limit(connection));
            manager.forget(old);
        }
        // The lease may have been lost while this thread was connecting.
        if (!lease.isOver()) {
            renew(connection);
        }
    }

    /** Opens or renews the lease. Throws if the server refuses. */
    private void renew(Connection connection) {
        Long openTtlMillis = lease.isOpen() ? null : (Long) Times.millis(manager.ttl);
        long sentNanos = System.nanoTime();
        LeaseReplyAttributes attributes =
                rpc.renew(connection, connections, lease.secret, openTtlMillis, limit(connection));
        switch (attributes.state()) {
            case "opened", "renewed" -> lease.onConfirmed(sentNanos, attributes.leftMillis());
            case "no-lease", "lease-over" ->
                lease.lose(new LockLoss(
                        LockLoss.Kind.CLOSED_BY_SERVER, "server " + connection.server() + " no longer has the lease"));
            default ->
                throw new FlomException(
                        attributes.state().equals("refused") ? ReturnCode.CONTAINER_FULL : ReturnCode.INVALID_OPTION,
                        "server " + connection.server() + " refused to open a lease: " + LeaseRpc.why(attributes));
        }
    }

    /**
     * Returns how long to wait for the answer to a renewal. This is at most half of the lease's remaining time, so that
     * there is time left to fail over.
     */
    private Duration limit(Connection connection) {
        long limitNanos = Math.min(Times.nanos(rpc.limit(connection)), lease.validNanos() / 2);
        return Duration.ofNanos(Math.max(limitNanos, Times.nanos(RequestFailover.FIRST_ANSWER_FLOOR)));
    }

    /** Renews the lease on this connection until the connection fails or the lease is no longer needed. */
    private void maintain(Connection connection) {
        lease.attach(connection);
        long lastRenewalNanos = System.nanoTime();
        long nextRenewalNanos = lastRenewalNanos + intervalNanos();
        // Deferred tasks are retries of requests, so they run with an exponential backoff.
        long backoffNanos = Times.nanos(RetryPolicy.FIRST_PAUSE);
        while (true) {
            boolean hasDeferred = lease.hasDeferred();
            if (!hasDeferred) {
                backoffNanos = Times.nanos(RetryPolicy.FIRST_PAUSE);
            }
            long checkNanos = System.nanoTime() + (hasDeferred ? backoffNanos : Math.min(CHECK_NANOS, nodeNanos));
            awaitEvent(connection, hasDeferred, ClientLease.earlier(nextRenewalNanos, checkNanos));
            long now = System.nanoTime();
            boolean isRenewalDue = now - nextRenewalNanos >= 0;
            if (connection.end() != null || lease.isOver()) {
                return;
            } else if (manager.isClosing() || (isRenewalDue && lease.closeIfUnused())) {
                finish(connection);
                return;
            }
            if (hasDeferred && now - checkNanos >= 0) {
                lease.runDeferred();
                backoffNanos = RetryPolicy.nextPauseNanos(backoffNanos, RetryPolicy.MAX_PAUSE);
            }
            if (isRenewalDue || needsEarlyRenewal(now, lastRenewalNanos)) {
                if (!renewAll(connection)) {
                    return;
                }
                lastRenewalNanos = now;
                nextRenewalNanos = now + intervalNanos();
            }
        }
    }

    /** Sleeps until the deadline, or until something happens that {@link #maintain} must handle. */
    private void awaitEvent(Connection connection, boolean hadDeferred, long deadlineNanos) {
        changes.awaitUninterruptibly(
                () -> connection.end() != null || !isNeeded() || !isConfirmed() || lease.hasDeferred() != hadDeferred,
                deadlineNanos);
    }

    /**
     * Whether to renew the lease ahead of schedule to check that the server is alive. This is needed if the server has
     * left a request unanswered, or if this host has slept.
     */
    private boolean needsEarlyRenewal(long nowNanos, long lastRenewalNanos) {
        boolean mayHang = nowNanos - lastRenewalNanos >= nodeNanos && lease.isUnansweredSince(nowNanos - nodeNanos);
        return mayHang || !isConfirmed();
    }

    /**
     * Renews the lease. If this host has slept, this method also refreshes the expiry times of the locks. Returns false
     * if the server does not confirm the renewal.
     */
    private boolean renewAll(Connection connection) {
        long beginNanos = System.nanoTime();
        try {
            if (connection.awaitWritable(limit(connection))) {
                if (!isConfirmed()) {
                    lease.refreshExpiries();
                }
                renew(connection);
                lease.onAllConfirmed(beginNanos);
                return true;
            }
        } catch (FlomException unconfirmed) {
            // The caller fails over to another connection.
        }
        if (connection.addressCount() > 1) {
            avoided.add(connection.server());
        }
        return false;
    }

    private long intervalNanos() {
        double jitter = 1 + JITTER * ThreadLocalRandom.current().nextDouble(-1, 1);
        return (long) (new SessionTimeout(Times.nanos(manager.ttl)).heartbeatNanos() * jitter);
    }

    /**
     * Sends the final message, which revokes the lease or detaches it from the client. The server processes messages in
     * order, so when it confirms this message, it has also processed all earlier releases.
     */
    private void finish(Connection connection) {
        long newTtl = manager.detachMillis();
        if (newTtl > 0) {
            lease.withdrawAllBut(manager.detachedLocks());
        }
        boolean hasOthers = connection.addressCount() > 1;
        try {
            // In a cluster use only half of the timeout, so that there is time to try another node.
            rpc.ask(connection, lease.secret, newTtl, settings.closeTimeout().dividedBy(hasOthers ? 2 : 1));
            connection.detach();
            finished = true;
        } catch (FlomException unconfirmed) {
            if (!manager.isClosing()) {
                manager.abandon(lease.secret, System.nanoTime());
            } else if (hasOthers) {
                avoided.add(connection.server());
                return;
            }
        }
        connection.closeGracefully(settings.closeTimeout());
    }
}
