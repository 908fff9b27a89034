package io.flomd.table;

import io.flomd.table.collection.DeadlineQueue;
import io.flomd.table.collection.DeadlineQueue.Item;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of leases, of their requests and of kept locks, in monotonic time. Those of kept locks have their own
 * queue, because they protect no holder and therefore do not wait for clients after an outage. A stopping lock does
 * protect one.
 */
final class LeaseDeadlines {
    private final DeadlineQueue<Item> ofClients = new DeadlineQueue<>();
    private final DeadlineQueue<Item> ofKeptLocks = new DeadlineQueue<>();

    /** Sets a deadline. {@link Long#MAX_VALUE} cancels it. */
    void schedule(Item item, long deadlineMicros) {
        boolean isKeepTime = item instanceof Lease lease && lease.key == null && lease.session.stoppingFor == null;
        (isKeepTime ? ofKeptLocks : ofClients).schedule(item, deadlineMicros);
    }

    long next() {
        return Math.min(ofClients.next(), ofKeptLocks.next());
    }

    /** Returns the first item that is due, or null if there is none. */
    @Nullable
    Item firstDue(long nowMicros, boolean onlyKeptLocks) {
        Item kept = ofKeptLocks.isDue(nowMicros) ? ofKeptLocks.first() : null;
        Item other = !onlyKeptLocks && ofClients.isDue(nowMicros) ? ofClients.first() : null;
        if (kept == null || other == null) {
            return kept == null ? other : kept;
        }
        int byDeadline = Long.compare(kept.deadlineMicros(), other.deadlineMicros());
        return byDeadline < 0 || (byDeadline == 0 && kept.order < other.order) ? kept : other;
    }

    void shortenKeepTimes(long micros, long nowMicros) {
        ofKeptLocks.bringForward(micros, nowMicros);
    }
}
