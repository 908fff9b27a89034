package io.flomd.client.connection;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.flomd.client.LockRequest;
import io.flomd.client.failover.Failover;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client without a lease, and the resources that each of them holds or requests.
 *
 * <p>Sharing connections lets a client hold thousands of locks with a few sockets. A connection can hold many locks,
 * but can have only one pending request, because a grant does not name its request. Each connection therefore moves
 * through this cycle:
 *
 * <ol>
 *   <li>{@link #take} (or {@link #begin}, for a new connection) reserves it for one request.
 *   <li>{@link #granted} or {@link #refused} makes it available for the next request.
 *   <li>{@link #released} removes a lock. A connection without locks is kept idle, up to {@code maxIdle}.
 * </ol>
 *
 * <p>The server sees one connection as one session, so not every request may share one. {@link #canShare} has the
 * rules. Only connections to flomd are shared or reused, because the original FLoM server supports one lock per
 * connection.
 *
 * <p>The pool does no I/O and never blocks. If a method returns true for "must close", the caller closes the connection
 * outside the pool's monitor. A connection that fails removes itself through a listener at any time, so every method
 * must tolerate unknown connections. Thread-safe.
 */
public final class ConnectionPool {
    /**
     * A request for a longer name gets its own connection. Such a request might exceed
     * {@code flom.server.max-message-bytes}, and the server would then close the connection and release all locks on
     * it.
     */
    private static final int MAX_SHARED_NAME_BYTES = 500;

    private final int maxIdle;
    private final int maxLocks;
    private final Failover failover;
    /** Connections without a pending request, least recently used first. They may hold locks. */
    @GuardedBy("this")
    private final ArrayDeque<Connection> ready = new ArrayDeque<>();
    /** Resources that each connection holds or requests. */
    @GuardedBy("this")
    private final Map<Connection, NavigableSet<ResourceName>> resourcesByConnection = new HashMap<>();
    /** Connections on which the server refuses further requests until one of their locks is released. */
    @GuardedBy("this")
    private final Set<Connection> full = new HashSet<>();

    @GuardedBy("this")
    private boolean closed;

    /**
     * Creates an empty pool.
     *
     * @param maxIdle the maximum number of connections without locks; 0 disables reuse and sharing
     * @param failover knows the silent servers, whose connections are not reused
     */
    public ConnectionPool(int maxIdle, int maxLocks, Failover failover) {
        this.failover = failover;
        this.maxIdle = maxIdle;
        this.maxLocks = maxLocks;
    }

    /**
     * Reserves an open connection for this request. Returns null if none is suitable.
     *
     * @param isDedicated whether the request needs a connection without other locks
     */
    synchronized @Nullable Connection take(LockRequest request, boolean isDedicated) {
        for (Iterator<Connection> all = ready.descendingIterator(); all.hasNext(); ) {
            Connection connection = all.next();
            boolean mayServe = connection.end() == null && !connection.isSuspended() && !full.contains(connection);
            if (mayServe
                    && !failover.isSilent(connection.server())
                    && (isDedicated ? names(connection).isEmpty() : canShare(request, names(connection)))) {
                all.remove();
                names(connection).add(request.resource());
                return connection;
            }
        }
        return null;
    }

    @GuardedBy("this")
    private NavigableSet<ResourceName> names(Connection connection) {
        NavigableSet<ResourceName> names = resourcesByConnection.get(connection);
        return names == null ? new TreeSet<>() : names;
    }

    /** Whether the request may use a connection that already holds these resources. */
    private boolean canShare(LockRequest request, NavigableSet<ResourceName> names) {
        if (names.isEmpty()) {
            return true;
        }
        boolean isShort = request.resource().bytesAsText().length() <= MAX_SHARED_NAME_BYTES;
        return isShort
                && names.size() < maxLocks
                && !needsOwnConnection(request)
                && !overlaps(names, request.resource());
    }

    /**
     * Whether the request can be withdrawn only by closing its connection. This is true of requests that the server may
     * refuse after a wait. If the client sent an unlock message to withdraw such a request while the refusal was
     * already on its way, the server would close the connection and release all locks on it.
     */
    private static boolean needsOwnConnection(LockRequest request) {
        ResourceType type = request.resource().type();
        return request.mayWait()
                && (!request.mayCreate() || type == ResourceType.SEQUENCE || type == ResourceType.TIMESTAMP);
    }

    /**
     * Whether the set contains this name, an ancestor of it, or a descendant of it. A connection that requested such a
     * name could block itself.
     */
    private static boolean overlaps(NavigableSet<ResourceName> names, ResourceName name) {
        if (names.contains(name)) {
            return true;
        }
        if (name.type() != ResourceType.HIERARCHICAL) {
            return false;
        }
        String path = name.bytesAsText();
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            if (names.contains(ResourceName.ofPath(path.substring(0, slash)))) {
                return true;
            }
        }
        ResourceName below = names.ceiling(ResourceName.ofPath(path + "/"));
        return below != null && below.isSameOrBelow(name);
    }

    /**
     * Adds a new connection as idle. The pool keeps one idle connection even if {@code maxIdle} is 0. Returns false if
     * the pool has enough idle connections or is closed.
     */
    public synchronized boolean addIdle(Connection connection) {
        if (idle() >= Math.max(1, maxIdle) || !begin(connection, null)) {
            return false;
        }
        // If the connection has already failed, the listener that begin() registered has removed it from the map.
        if (resourcesByConnection.containsKey(connection)) {
            ready.addLast(connection);
        }
        return true;
    }

    /**
     * Registers a new connection and reserves it for a request for this name. If the name is null, no resource is
     * recorded. Returns false if the pool is closed.
     */
    synchronized boolean begin(Connection connection, @Nullable ResourceName name) {
        if (closed) {
            return false;
        }
        Set<ResourceName> first = name == null ? Set.of() : Set.of(name);
        resourcesByConnection.put(connection, new TreeSet<>(first));
        connection.onEnd(end -> remove(connection));
        return true;
    }

    private synchronized void remove(Connection connection) {
        ready.remove(connection);
        resourcesByConnection.remove(connection);
        full.remove(connection);
    }

    /** Records that the server accepts no further requests on this connection until a lock is released. */
    synchronized void markFull(Connection connection) {
        if (resourcesByConnection.containsKey(connection)) {
            full.add(connection);
        }
    }

    /** Makes the connection available for the next request, after the pending one was granted. */
    synchronized void granted(Connection connection) {
        if (maxIdle > 0 && connection.isFlomd() && resourcesByConnection.containsKey(connection)) {
            ready.addLast(connection);
        }
    }

    /** Removes a refused request. Returns whether the caller must close the connection. */
    synchronized boolean refused(Connection connection, ResourceName name) {
        return forget(connection, name, connection.isFlomd());
    }

    /** Removes a released lock. Returns whether the caller must close the connection. */
    synchronized boolean released(Connection connection, ResourceName name) {
        full.remove(connection);
        // If another request is pending on the connection, that request's thread returns the connection to the pool
        // later. Connections to the original FLoM server are never in the ready list, so they are closed.
        boolean isReady = ready.remove(connection);
        return forget(connection, name, isReady);
    }

    /**
     * Removes a resource from a connection. Returns whether the caller must close the connection.
     *
     * @param isReady whether the connection can be used for the next request
     */
    @GuardedBy("this")
    private boolean forget(Connection connection, ResourceName name, boolean isReady) {
        NavigableSet<ResourceName> names = resourcesByConnection.get(connection);
        if (names == null) {
            // The connection has already failed, or another thread is closing it.
            return false;
        }
        names.remove(name);
        if (names.isEmpty() && (!isReady || closed || idle() >= maxIdle)) {
            remove(connection);
            return true;
        }
        if (isReady) {
            ready.addLast(connection);
        }
        return false;
    }

    /** Whether any connection holds or requests this resource, an ancestor of it, or a descendant of it. */
    synchronized boolean holdsOrRequests(ResourceName name) {
        // Skip closed connections, which stay in the map until their listener has run.
        return resourcesByConnection.entrySet().stream()
                .anyMatch(one -> !one.getKey().isOver() && overlaps(one.getValue(), name));
    }

    /** Whether more than one lock or request uses the connection. */
    synchronized boolean isShared(Connection connection) {
        return names(connection).size() > 1;
    }

    /** Stops accepting new connections. Existing ones stay open until their locks are released. */
    synchronized void close() {
        closed = true;
    }

    /** Removes and returns the idle connections to this server. The caller must close them. */
    synchronized List<Connection> takeIdle(String server) {
        List<Connection> idle = new ArrayList<>();
        for (Connection connection : ready) {
            if (connection.server().equals(server) && names(connection).isEmpty()) {
                idle.add(connection);
            }
        }
        ready.removeAll(idle);
        resourcesByConnection.keySet().removeAll(idle);
        return idle;
    }

    synchronized List<Connection> inUse() {
        return resourcesByConnection.entrySet().stream()
                .filter(one -> !one.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    public synchronized List<Connection> connections() {
        return new ArrayList<>(resourcesByConnection.keySet());
    }

    public synchronized List<Connection> drain() {
        List<Connection> all = connections();
        ready.clear();
        resourcesByConnection.clear();
        full.clear();
        return all;
    }

    public synchronized int idle() {
        int idle = 0;
        for (Connection connection : ready) {
            if (names(connection).isEmpty()) {
                idle++;
            }
        }
        return idle;
    }
}
