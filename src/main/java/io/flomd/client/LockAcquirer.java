package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.Refusals.Scope;
import io.flomd.client.transport.Times;
import io.flomd.wire.FlomMessage;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks for a client without a lease, and opens the connections of every client.
 *
 * <p>{@link #acquire} is a retry loop. It takes a connection from the {@link ConnectionPool} or opens one, makes one
 * attempt ({@link Acquisition}), and retries if the failure concerns the connection or the server rather than the lock.
 * {@link RequestFailover} decides which server is next and when to give up.
 *
 * <p>Most of the difficulty comes from connections that also hold other locks:
 *
 * <ul>
 *   <li>Closing a connection withdraws its request but also releases its locks. On a shared connection, a request is
 *       therefore withdrawn with an unlock message.
 *   <li>A refusal may apply to this request, to this connection or to the whole server ({@link Refusals.Scope}). Only a
 *       refusal of the request itself is final. Old servers do not report the scope, so the client infers it.
 *   <li>A server may fail after granting a lock and before answering. The retry then finds the lock held by this very
 *       client, and must wait until the cluster has released it instead of reporting it as busy.
 * </ul>
 *
 * <p>Thread-safe. The monitor guards only the sets of pending operations, which {@link #close} aborts.
 */
final class LockAcquirer {
    /**
     * How long to wait after a refusal to see whether the server closes the connection, which shows that it is shutting
     * down.
     */
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(3);

    record Grant(LockHandle handle, FlomMessage.LockAnswer answer) {}

    final ClientSettings settings;
    private final ClientObserver observer;
    private final Connector connector;
    private final ConnectionPool pool;
    private final Heartbeat heartbeat;
    final UnresponsiveServers unresponsive;

    @GuardedBy("this")
    private final Set<Connection> active = new LinkedHashSet<>();

    @GuardedBy("this")
    private final Set<ConnectAttempt> connectAttempts = new LinkedHashSet<>();

    private final ChangeSignal changes = new ChangeSignal();

    @GuardedBy("this")
    private boolean closed;

    LockAcquirer(
            ClientSettings settings,
            ClientObserver observer,
            ConnectionPool pool,
            Heartbeat heartbeat,
            UnresponsiveServers unresponsive) {
        this.settings = settings;
        this.observer = observer;
        this.connector = new Connector(settings, observer);
        this.pool = pool;
        this.heartbeat = heartbeat;
        this.unresponsive = unresponsive;
    }

    /** Acquires the lock, retrying on other connections and servers until it is granted or finally refused. */
    Grant acquire(LockRequest request, Call call) throws InterruptedException {
        RequestFailover failover = new RequestFailover(request, settings, call);
        Connection connection = pool.take(request, isDedicated(request, call));
        while (true) {
            boolean isNew = connection == null;
            if (connection == null) {
                connection = openFor(failover);
            }
            Connection next = null;
            try {
                Grant grant = requestOn(connection, failover);
                if (grant != null) {
                    return grant;
                }
            } catch (NoAnswerException e) {
                failover.onNoAnswer(connection.server(), connection.addressCount(), System.nanoTime());
            } catch (ConnectionEndedException e) {
                onConnectionEnd(failover, connection, isNew, e.end());
            } catch (LockNotAcquiredException e) {
                if (!failover.isBlockedByOwnGrant(e) || pool.holdsOrRequests(request.resource())) {
                    throw e;
                }
                pause(failover.pauseForOwnGrant(System.nanoTime()), call);
                next = pool.take(request, isDedicated(request, call));
            }
            connection = next;
        }
    }

    /**
     * Whether the request needs a connection of its own. This is true of requests for several locks or for child locks,
     * which must not be released when an unrelated lock on the same connection is lost.
     */
    private static boolean isDedicated(LockRequest request, Call call) {
        return request.isCompound() || call.isForSeveralLocks();
    }

    /** Sleeps before a retry, and throws if the client is closed meanwhile. */
    private void pause(long nanos, Call call) throws InterruptedException {
        if (changes.await(this::isClosed, System.nanoTime() + nanos, call.interruptible())) {
            throw closedException();
        }
    }

    /** Handles a connection that closed before the grant. Throws if the request must not be retried. */
    private void onConnectionEnd(RequestFailover failover, Connection connection, boolean isNew, ConnectionEnd end) {
        failover.onUnanswered();
        String what = "resource '" + failover.request.resource() + "': " + end.detail();
        if (failover.isQueued()) {
            if (end.isProtocolError()) {
                throw new FlomException(end.code(), what);
            }
            String since = ", and no server accepted the request again within "
                    + Times.millis(settings.reconnectTimeout()) + " ms";
            failover.onQueueLost(connection.server(), new FlomException(end.code(), what + since), System.nanoTime());
        } else if (isNew || !connection.isFlomd() || end.isDraining()) {
            FlomException why = Refusals.ended(settings, connection, end, what);
            failover.onRejected(connection.server(), connection.addressCount(), why, System.nanoTime());
        }
        // In any other case, a pooled connection has gone stale, for example after a server restart. The caller retries
        // on a new connection.
    }

    private Connection openFor(RequestFailover failover) throws InterruptedException {
        while (true) {
            FlomException failure = null;
            try {
                long now = System.nanoTime();
                Connection connection = open(
                        failover.skipped(),
                        failover.remainingNanos(now),
                        failover.connectDeadlineNanos(now),
                        failover.call.interruptible());
                if (connection != null) {
                    if (pool.begin(connection, failover.request.resource())) {
                        return connection;
                    }
                    connection.close();
                    throw closedException();
                }
            } catch (FlomException e) {
                failure = e;
            }
            pause(failover.onNoServer(failure, System.nanoTime()), failover.call);
        }
    }

    /** Opens a connection that is not registered in the pool. Only the configured connect timeouts apply. */
    Connection open(Set<String> avoided) {
        try {
            return Objects.requireNonNull(open(avoided, Times.MAX_NANOS, null, false));
        } catch (InterruptedException e) {
            throw new IllegalStateException("the wait cannot be interrupted", e);
        }
    }

    /**
     * Makes a call on a new connection, and tries the next server if it fails.
     *
     * @throws FlomException if no server answers within {@link ClientSettings#answerTimeout}
     */
    <T> T askAny(Function<Connection, T> call) {
        long untilNanos = System.nanoTime() + Times.nanos(settings.answerTimeout());
        Set<String> avoided = new LinkedHashSet<>();
        while (true) {
            Connection connection = open(avoided);
            try {
                T answer = call.apply(connection);
                connection.closeGracefully(settings.closeTimeout());
                return answer;
            } catch (FlomException e) {
                connection.close();
                avoided.add(connection.server());
                if (avoided.size() >= connection.addressCount() || System.nanoTime() - untilNanos >= 0) {
                    throw e;
                }
            }
        }
    }

    /** Opens a connection to a server that is not avoided. Returns null if the deadline passes first. */
    private @Nullable Connection open(
            Set<String> avoided, long remainingNanos, @Nullable Long deadlineNanos, boolean interruptible)
            throws InterruptedException {
        ConnectAttempt connectAttempt;
        synchronized (this) {
            if (closed) {
                throw closedException();
            }
            connectAttempt = ConnectAttempt.start(connector, avoided, unresponsive.all(), remainingNanos);
            connectAttempts.add(connectAttempt);
        }
        try {
            Connection connection = connectAttempt.await(deadlineNanos, interruptible);
            if (connection == null && isClosed()) {
                throw closedException();
            }
            return connection;
        } catch (FlomException noServer) {
            unresponsive.onNoServer(noServer.getMessage());
            throw noServer;
        } finally {
            synchronized (this) {
                connectAttempts.remove(connectAttempt);
            }
        }
    }

    /**
     * Makes one attempt on this connection. Returns null if the refusal applies only to this connection, so that the
     * request should be retried on another one.
     */
    private @Nullable Grant requestOn(Connection connection, RequestFailover failover)
            throws InterruptedException, ConnectionEndedException, NoAnswerException {
        LockRequest request = failover.request;
        // After any unexpected failure, close the connection, because that reliably withdraws the request.
        boolean mustClose = true;
        try {
            beginRequest(connection);
            FlomMessage.LockAnswer answer = new Acquisition(connection, failover, observer).run();
            unresponsive.onAnswer(connection.server());
            mustClose = false;
            return new Grant(
                    new ConnectionLockHandle(connection, pool, request, isDedicated(request, failover.call), settings),
                    answer);
        } catch (LockNotAcquiredException e) {
            unresponsive.onAnswer(connection.server());
            if (e.reason() == LockNotAcquiredException.Reason.TIMEOUT) {
                mustClose = withdraw(connection, request);
                throw e;
            }
            boolean isShared = pool.isShared(connection);
            Scope scope = e.scope() == Scope.UNKNOWN ? inferScope(connection, isShared, failover) : e.scope();
            mustClose = returnAfterRefusal(connection, isShared, request, e);
            if (scope == Scope.SERVER) {
                throw new ConnectionEndedException(ConnectionEnd.draining(connection.server()));
            } else if (scope == Scope.CONNECTION && isShared) {
                return null;
            }
            throw e;
        } catch (InterruptedException e) {
            mustClose = withdraw(connection, request);
            throw e;
        } catch (NoAnswerException e) {
            mustClose = withdraw(connection, request);
            avoidServer(connection);
            throw e;
        } catch (ConnectionEndedException | FlomException e) {
            if (isClosed()) {
                throw closedException();
            }
            throw e;
        } finally {
            endRequest(connection);
            if (mustClose) {
                connection.close();
            }
        }
    }

    /** Returns a connection to the pool after a refusal. Returns whether the caller must close it instead. */
    private boolean returnAfterRefusal(
            Connection connection, boolean isShared, LockRequest request, LockNotAcquiredException refusal) {
        if (isShared && (refusal.scope() == Scope.CONNECTION || refusal.scope() == Scope.SERVER)) {
            pool.markFull(connection);
        }
        // A server closes a connection whose first request has an invalid name (LK-210). Do not reuse that connection.
        // If the next request were sent before the reader thread noticed the disconnect, the client would wrongly
        // conclude that the server had died after granting that request.
        boolean isClosedByServer = !isShared && refusal.reason() == LockNotAcquiredException.Reason.INVALID_NAME;
        return isClosedByServer || pool.refused(connection, request.resource());
    }

    /**
     * Infers whether a refusal applies to the request, the connection or the whole server. This is needed for servers
     * that do not report the scope, such as flomd 0.2.
     */
    private static Scope inferScope(Connection connection, boolean isShared, RequestFailover failover) {
        if (!failover.isQueued()) {
            return isShared ? Scope.CONNECTION : Scope.REQUEST;
        } else if (!isShared) {
            // If the server is shutting down and the connection holds no locks, the server closes it right after the
            // refusal. Wait to see whether that happens.
            connection.awaitEnd(CLOSE_LIMIT);
        }
        return isShared || connection.end() != null ? Scope.SERVER : Scope.REQUEST;
    }

    /** Marks the server as unresponsive and closes its idle connections. Connections that hold locks stay open. */
    private void avoidServer(Connection connection) {
        unresponsive.onNoAnswer(connection);
        for (Connection idle : pool.takeIdle(connection.server())) {
            idle.close();
        }
    }

    /**
     * Withdraws a request that may still be granted. Returns whether the caller must close the connection to complete
     * the withdrawal.
     */
    private boolean withdraw(Connection connection, LockRequest request) {
        if (!pool.isShared(connection)) {
            return true;
        }
        try {
            connection.send(new FlomMessage.Unlock(request.resource().bytesAsText(), true));
        } catch (FlomException broken) {
            return true;
        }
        return pool.refused(connection, request.resource());
    }

    private synchronized void beginRequest(Connection connection) {
        if (closed) {
            throw closedException();
        }
        active.add(connection);
        if (!settings.heartbeat().isZero()) {
            connection.enableHeartbeats();
        }
        heartbeat.watch();
    }

    private synchronized void endRequest(Connection connection) {
        active.remove(connection);
    }

    /** Returns the number of pending requests and connection attempts. Used by leak tests. */
    synchronized int pendingCount() {
        return active.size() + connectAttempts.size();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    static IllegalStateException closedException() {
        return new IllegalStateException("the client is closed");
    }

    void close() {
        List<Connection> connections;
        List<ConnectAttempt> unfinished;
        synchronized (this) {
            closed = true;
            connections = List.copyOf(active);
            unfinished = List.copyOf(connectAttempts);
        }
        changes.announce();
        for (ConnectAttempt connectAttempt : unfinished) {
            connectAttempt.abandon();
        }
        pool.close();
        for (Connection connection : connections) {
            if (!pool.isShared(connection)) {
                connection.close();
            }
        }
    }
}
