package io.flomd.table;

import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Owns the open sessions of a table, including those of leases and kept locks.
 *
 * <p>When a cluster loses a node, the sessions of that node are only marked as lost. They accept no more commands, and
 * {@link SessionCleanup} closes them in batches, so that a large node does not stall the table.
 */
final class SessionRegistry {
    private final LiveCounts liveCounts;
    private final Map<SessionId, Session> open = new LinkedHashMap<>();
    private final NavigableMap<SessionId, Session> lost = new TreeMap<>();

    SessionRegistry(LiveCounts liveCounts) {
        this.liveCounts = liveCounts;
    }

    Session open(SessionId id, SessionInfo info) {
        Session session = new Session(id, info, liveCounts);
        open.put(id, session);
        return session;
    }

    void move(Session session, SessionId to) {
        remove(session.id);
        session.id = to;
        open.put(to, session);
    }

    /** Removes the session. The caller must release its locks. */
    void remove(SessionId id) {
        open.remove(id);
        lost.remove(id);
    }

    @Nullable
    Session get(SessionId id) {
        return open.get(id);
    }

    boolean contains(SessionId id) {
        return open.containsKey(id);
    }

    int size() {
        return open.size();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    /** Returns a read-only view of all sessions, oldest first. */
    Collection<Session> all() {
        return Collections.unmodifiableCollection(open.values());
    }

    void markLost(Session session) {
        lost.put(session.id, session);
    }

    /** Marks the sessions of a node as lost, up to and including the session with the given counter. */
    void markLost(int nodeId, long lastCounter) {
        ofNode(nodeId, Long.MIN_VALUE, lastCounter).forEach(this::markLost);
    }

    /** Returns the sessions of a node whose counters are in this inclusive range, oldest first. */
    List<Session> ofNode(int nodeId, long firstCounter, long lastCounter) {
        List<Session> found = new ArrayList<>();
        for (Session session : open.values()) {
            long counter = session.id.counter();
            if (session.id.nodeId() == nodeId && counter >= firstCounter && counter <= lastCounter) {
                found.add(session);
            }
        }
        return found;
    }

    boolean isLost(SessionId id) {
        return lost.containsKey(id);
    }

    boolean hasLost() {
        return !lost.isEmpty();
    }

    /** Returns the lost session with the lowest id. Requires {@link #hasLost}. */
    Session firstLost() {
        return lost.firstEntry().getValue();
    }
}
