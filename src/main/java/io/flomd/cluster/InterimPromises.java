package io.flomd.cluster;

import io.flomd.engine.RenewalRoute;
import io.flomd.table.LockTable;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseView;
import io.flomd.table.model.SessionId;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which leases need their promise before a single server's drain has ended (ADR-28). A promise cannot be taken
 * back from a client that falls silent. A client that can renew during the drain therefore gets none, and its lease
 * expires as usual if it dies. Not thread-safe.
 */
final class InterimPromises {
    /** The least time that a lease must have left when it gets its promise, which has to be stored and sent. */
    private static final long MIN_LEFT_MICROS = 3_000_000;

    /** The leases that have needed a promise. They keep one, because any of their clients may rely on it. */
    private final Set<SessionId> leases = new HashSet<>();

    boolean contains(SessionId lease) {
        return leases.contains(lease);
    }

    /** Considers a client that has just begun to accept promises. */
    void onClient(LeaseKey key, RenewalRoute route) {
        if (route == RenewalRoute.UNKNOWN) {
            leases.add(key.session());
        }
    }

    /**
     * Considers a client that is still connected. Returns whether its lease has begun to need a promise.
     *
     * @param lagMicros how far the table's time can be behind at the next call
     */
    boolean check(LeaseKey key, RenewalRoute route, LockTable table, long lagMicros) {
        if (contains(key.session())) {
            return false;
        }
        // A promise of an earlier stop hides how much time the client has left.
        boolean isNeeded = route == RenewalRoute.UNKNOWN
                || table.promiseTo(key.session()) != 0
                || (route == RenewalRoute.BESIDE_DIRECT_CONNECTION && isOverdue(key, table, lagMicros));
        return isNeeded && leases.add(key.session());
    }

    /** A client renews after a third of the time to live, and gives up after four fifths. */
    private static boolean isOverdue(LeaseKey key, LockTable table, long lagMicros) {
        LeaseView lease = table.lease(key);
        return lease != null && lease.leftMicros() - lagMicros <= Math.max(lease.ttlMicros() / 2, MIN_LEFT_MICROS);
    }
}
