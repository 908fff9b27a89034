package io.flomd.table;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Leases that ended recently. Their clients must learn of the end, and a late duplicate of a request must not take a
 * lock again. Not thread-safe.
 */
final class EndedLeases {
    static final long MEMORY_MICROS = 3_600_000_000L;
    /** Maximum number of leases that one call forgets. */
    private static final int MAX_AT_ONCE = 1_000;

    /** End of each lease in microseconds of monotonic time, oldest first. */
    private final Map<LeaseKey, Long> endings = new LinkedHashMap<>();

    /** Returns the end of each lease, oldest first. Must not be changed. */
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
