package io.flomd.table.model;

/**
 * Limits of the lock table. Commands and snapshots store the values in the order of these constants, so that order must
 * never change. Add a new limit at the end, and choose its {@link #initial} value to match the behavior of releases
 * that do not have the limit.
 */
public enum TableLimit {
    /** Number of resources. */
    RESOURCES("max-resources", 1, Integer.MAX_VALUE, 2_000_000),
    /** Number of waiters for one resource, or for its creation. */
    WAITERS_PER_RESOURCE("max-waiters-per-resource", 0, Integer.MAX_VALUE, 200_000),
    /** Number of locks that one session holds or waits for. */
    LOCKS_PER_SESSION("max-locks-per-session", 1, Integer.MAX_VALUE, 10_000),
    /**
     * How often later requests may overtake a waiter; 0 for strict order of arrival, -1 for no limit (as FLoM).
     * Overtakes are not counted while there is no limit.
     */
    OVERTAKES("max-overtakes", -1, Integer.MAX_VALUE, 16),
    /**
     * Maximum number of issued values that a timestamp resource remembers. If its format can produce the same value
     * again, the resource remembers values to avoid duplicates. It grants no more locks once it reaches this limit.
     */
    TIMESTAMP_ELEMENTS("max-timestamp-elements", 1, Integer.MAX_VALUE, 100_000),
    /** Bytes of heap for all resources, holders and waiters, as {@link io.flomd.table.MemoryEstimate} computes them. */
    TABLE_BYTES("max-table-bytes", 1, Long.MAX_VALUE, Long.MAX_VALUE),
    /**
     * Maximum number of levels in a requested path. It bounds the work of a request, and does not affect existing
     * locks.
     */
    PATH_LEVELS("max-path-levels", 1, 1_000, 64),
    /**
     * Maximum number of resources that one {@linkplain SessionInfo#source() source} may have created; 0 for no limit. A
     * resource counts against its creator even if only other clients use it now.
     */
    RESOURCES_PER_SOURCE("max-resources-per-source", 0, Integer.MAX_VALUE, 0),
    /**
     * Maximum number of open leases. The same limit applies separately to the closed leases that the table remembers. 0
     * disables leases.
     */
    LEASES("max-leases", 0, Integer.MAX_VALUE, 0),
    /** Number of open leases from one {@linkplain SessionInfo#source() source}; 0 for no limit. */
    LEASES_PER_SOURCE("max-leases-per-source", 0, Integer.MAX_VALUE, 0);

    private final String key;
    private final long min;
    private final long max;
    private final long initial;

    TableLimit(String key, long min, long max, long initial) {
        this.key = key;
        this.min = min;
        this.max = max;
        this.initial = initial;
    }

    /** Returns the last part of the name of this limit's setting. Metrics use the same key. */
    public String key() {
        return key;
    }

    public long min() {
        return min;
    }

    public long max() {
        return max;
    }

    /** Returns the value that this limit has in a table that is not configured yet. */
    public long initial() {
        return initial;
    }
}
