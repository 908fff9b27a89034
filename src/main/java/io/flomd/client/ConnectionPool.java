package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
 * Connections that can be asked for a lock. Each carries several locks but only one request at a time, because later
 * answers do not name their request. Thread-safe.
 */
final class ConnectionPool {
    /** A longer name could exceed {@code flom.server.max-message-bytes}, and the server would close the connection. */
    private static final int MAX_SHARED_NAME_BYTES = 500;

    private final int maxIdle;
    private final int maxLocks;
    private final UnresponsiveServers silent;
    /** Connections without a current request, least recently used first. */
    @GuardedBy("this")
    private final ArrayDeque<Connection> ready = new ArrayDeque<>();
    /** Resources that each connection holds or requests. */
    @GuardedBy("this")
    private final Map<Connection, NavigableSet<ResourceName>> carried = new HashMap<>();
    /** Connections on which the server refuses every request until a lock is released there. */
    @GuardedBy("this")
    private final Set<Connection> full = new HashSet<>();

    @GuardedBy("this")
    private boolean closed;

    /**
     * @param maxIdle maximum number of connections without locks; 0 keeps none and shares none
     * @param silent servers that are avoided while there may be others
     */
    ConnectionPool(int maxIdle, int maxLocks, UnresponsiveServers silent) {
        this.silent = silent;
        this.maxIdle = maxIdle;
        this.maxLocks = maxLocks;
    }

    /**
     * Takes an open connection that can carry this request; null if there is none.
     *
     * @param isAlone whether the connection must carry no other lock
     */
    synchronized @Nullable Connection take(LockRequest request, boolean isAlone) {
        for (Iterator<Connection> all = ready.descendingIterator(); all.hasNext(); ) {
            Connection connection = all.next();
            boolean mayServe = connection.end() == null && !full.contains(connection);
            if (mayServe
                    && !silent.contains(connection.server())
                    && (isAlone ? names(connection).isEmpty() : fits(request, names(connection)))) {
                all.remove();
                names(connection).add(request.resource());
                return connection;
            }
        }
        return null;
    }

    @GuardedBy("this")
    private NavigableSet<ResourceName> names(Connection connection) {
        NavigableSet<ResourceName> names = carried.get(connection);
        return names == null ? new TreeSet<>() : names;
    }

    private boolean fits(LockRequest request, NavigableSet<ResourceName> names) {
        if (names.isEmpty()) {
            return true;
        }
        boolean isShort = request.resource().bytesAsText().length() <= MAX_SHARED_NAME_BYTES;
        return isShort && names.size() < maxLocks && !needsOwnConnection(request) && !meets(names, request.resource());
    }

    /**
     * Whether closing the connection is the only way to withdraw the request. The server closes a connection that
     * releases a lock which was refused meanwhile.
     */
    private static boolean needsOwnConnection(LockRequest request) {
        ResourceType type = request.resource().type();
        return request.mayWait()
                && (!request.mayCreate() || type == ResourceType.SEQUENCE || type == ResourceType.TIMESTAMP);
    }

    /** Whether the names contain this name, or one above or below it, so that the connection would wait for itself. */
    private static boolean meets(NavigableSet<ResourceName> names, ResourceName name) {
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

    /** Keeps a new connection without a request, even if {@code maxIdle} is 0; returns false if it is not needed. */
    synchronized boolean putFresh(Connection connection) {
        if (idle() >= Math.max(1, maxIdle) || !begin(connection, null)) {
            return false;
        }
        // The connection may have ended already.
        if (carried.containsKey(connection)) {
            ready.addLast(connection);
        }
        return true;
    }

    /** Adds a new connection, with a request or without one; returns false if the client is closed. */
    synchronized boolean begin(Connection connection, @Nullable ResourceName name) {
        if (closed) {
            return false;
        }
        Set<ResourceName> first = name == null ? Set.of() : Set.of(name);
        carried.put(connection, new TreeSet<>(first));
        connection.onEnd(end -> remove(connection));
        return true;
    }

    private synchronized void remove(Connection connection) {
        ready.remove(connection);
        carried.remove(connection);
        full.remove(connection);
    }

    /** Records that the server refuses every request on this connection. */
    synchronized void filled(Connection connection) {
        if (carried.containsKey(connection)) {
            full.add(connection);
        }
    }

    /** Allows the next request on this connection, because the last one was granted. */
    synchronized void granted(Connection connection) {
        if (maxIdle > 0 && connection.isFlomd() && carried.containsKey(connection)) {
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
        // If a request is running, its thread puts the connection back. Connections to other servers than flomd are not
        // used again.
        boolean isReady = ready.remove(connection);
        return forget(connection, name, isReady);
    }

    /** @param isReady whether the next request can use the connection */
    @GuardedBy("this")
    private boolean forget(Connection connection, ResourceName name, boolean isReady) {
        NavigableSet<ResourceName> names = carried.get(connection);
        if (names == null) {
            // The connection has ended, or another thread closes it.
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

    /** Whether the client holds or requests this resource, or one above or below it. */
    synchronized boolean carries(ResourceName name) {
        // A connection that has just ended is removed a moment later.
        return carried.entrySet().stream().anyMatch(one -> !one.getKey().isOver() && meets(one.getValue(), name));
    }

    /** Whether the connection carries more than one lock or request. */
    synchronized boolean isShared(Connection connection) {
        return names(connection).size() > 1;
    }

    /** Accepts no more connections. Existing ones stay until they are released. */
    synchronized void close() {
        closed = true;
    }

    /** Removes the unused connections to a server; the caller closes them. */
    synchronized List<Connection> takeIdle(String server) {
        List<Connection> idle = new ArrayList<>();
        for (Connection connection : ready) {
            if (connection.server().equals(server) && names(connection).isEmpty()) {
                idle.add(connection);
            }
        }
        ready.removeAll(idle);
        carried.keySet().removeAll(idle);
        return idle;
    }

    synchronized List<Connection> inUse() {
        return carried.entrySet().stream()
                .filter(one -> !one.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    synchronized List<Connection> connections() {
        return new ArrayList<>(carried.keySet());
    }

    synchronized List<Connection> drain() {
        List<Connection> all = connections();
        ready.clear();
        carried.clear();
        full.clear();
        return all;
    }

    synchronized int idle() {
        int idle = 0;
        for (Connection connection : ready) {
            if (names(connection).isEmpty()) {
                idle++;
            }
        }
        return idle;
    }
}
