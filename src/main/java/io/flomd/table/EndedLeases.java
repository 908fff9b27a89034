package io.flomd.table;

import io.flomd.table.model.LeaseKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers recently closed or expired leases. This lets the table tell their clients what happened, and keeps a late
 * duplicate command from opening a lease again. Not thread-safe.
 */
final class EndedLeases {
    static final long MEMORY_MICROS = 3_600_000_000L;
    /** Maximum number of old leases that are removed from this record in one call. */
    private static final int MAX_AT_ONCE = 1_000;

    /** The monotonic time in microseconds at which each lease ended, oldest first. */
    private final Map<LeaseKey, Long> endings = new LinkedHashMap<>();

    /** Returns the time at which each lease ended, oldest first. The caller must not modify the map. */
    Map<LeaseKey, Long> all() {
        return endings;
    }

    /** Adds a lease. If there are too many, forgets the oldest ones. */
    void add(LeaseKey key, long monotonicMicros, long max) {
        endings.put(key, monotonicMicros);
        Iterator<LeaseKey> first = endings.keySet().iterator();
        while (endings.size() > max) {
            first.next();
            first.remove();
        }
    }

    void forget(long monotonicMicros) {
        Iterator<Long> first = endings.values().iterator();
        for (int i = 0; i < MAX_AT_ONCE && first.hasNext() && first.next() + MEMORY_MICROS <= monotonicMicros; i++) {
            first.remove();
        }
    }
}
