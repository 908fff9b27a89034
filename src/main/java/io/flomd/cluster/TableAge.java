package io.flomd.cluster;

import io.flomd.engine.SlewingClock;

/** Age of the lock table on a node that is cut off. One thread at a time records entries; any thread may read. */
final class TableAge {
    private final SlewingClock clock;
    private final MembershipLease lease;
    private final long renewMicros;
    private volatile Entry last = new Entry(0, 0);

    /**
     * @param monotonicMicros when this node applied the entry
     * @param wallMicros when its leader made it; 0 if there is no entry
     */
    private record Entry(long monotonicMicros, long wallMicros) {}

    TableAge(SlewingClock clock, MembershipLease lease, long renewMicros) {
        this.clock = clock;
        this.lease = lease;
        this.renewMicros = renewMicros;
    }

    void onEntry(long wallMicros) {
        last = new Entry(clock.monotonicMicros(), wallMicros);
    }

    /** Implements {@link io.flomd.engine.LockEngine#cutOffMicros}. */
    long cutOffMicros() {
        Entry entry = last;
        long silentMicros = clock.monotonicMicros() - entry.monotonicMicros;
        // A reachable cluster sends an entry with each heartbeat.
        if (!lease.isExpired() || silentMicros < 2 * renewMicros) {
            return 0;
        }
        // A node that was stopped starts with an old table.
        return entry.wallMicros == 0 ? silentMicros : Math.max(silentMicros, clock.nowMicros() - entry.wallMicros);
    }
}
