package io.flomd.server;

import io.flomd.table.model.SessionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the watched Unix sockets of each lease. A client cannot reset such a socket, but it opens a new one before it
 * gives up a slow one. Only the end of the last one therefore means that its process has ended. Thread-safe.
 */
final class LocalWatches {
    private final Map<SessionId, Integer> counts = new ConcurrentHashMap<>();

    void add(SessionId lease) {
        counts.merge(lease, 1, Integer::sum);
    }

    /** Returns whether this was the last socket of the lease. */
    boolean remove(SessionId lease) {
        return counts.computeIfPresent(lease, (same, count) -> count == 1 ? null : count - 1) == null;
    }
}
