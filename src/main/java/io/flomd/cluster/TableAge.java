package io.flomd.cluster;

import io.flomd.engine.SlewingClock;

/**
 * Tracks how outdated the lock table is on a node that has lost contact with its cluster. Only one thread at a time may
 * record entries; any thread may read.
 */
final class TableAge {
    private final SlewingClock clock;
    private final MembershipLease lease;
    private final long renewMicros;
    private volatile Entry last = new Entry(0, 0);

    /**
     * @param monotonicMicros when this node applied the entry
     * @param wallMicros when its leader created the entry; 0 if there is no entry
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
        // Each heartbeat produces an entry, so a node that applied one recently is still in contact with its cluster.
        if (!lease.isExpired() || silentMicros < 2 * renewMicros) {
            return 0;
        }
        // After a restart, the node replays old entries, so an entry that was just applied may still be old. Therefore
        // also consider when the leader created the entry.
        return entry.wallMicros == 0 ? silentMicros : Math.max(silentMicros, clock.nowMicros() - entry.wallMicros);
    }
}
