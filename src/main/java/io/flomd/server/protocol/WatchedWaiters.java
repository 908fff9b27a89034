package io.flomd.server.protocol;

import io.flomd.engine.LockEngine;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockEffect.SessionEffect;
import java.util.HashSet;
import java.util.Set;

/**
 * The requests of a lease that were sent on one connection and may be waiting. They are withdrawn when the process
 * behind that connection ends (ADR-27). Other processes may share the lease, and keep their requests. Not thread-safe.
 */
final class WatchedWaiters {
    private final LockEngine engine;
    private final LeaseKey lease;
    private final Set<Long> numbers = new HashSet<>();

    WatchedWaiters(LockEngine engine, LeaseKey lease) {
        this.engine = engine;
        this.lease = lease;
    }

    void onRequested(long number) {
        numbers.add(number);
    }

    void onReleased(long number) {
        numbers.remove(number);
    }

    /** Returns whether the effect shows that something other than this connection has withdrawn one of the requests. */
    boolean onEffect(SessionEffect effect) {
        if (effect instanceof LockEffect.LeaseReply reply && reply.status() != LeaseStatus.WAITING) {
            numbers.remove(reply.request());
        } else if (effect instanceof LockEffect.Granted granted) {
            numbers.remove(granted.request());
        } else if (effect instanceof LockEffect.AllGranted granted) {
            numbers.remove(granted.request());
        } else if (effect instanceof LockEffect.Refused refused) {
            numbers.remove(refused.request());
        } else if (effect instanceof LockEffect.WaitEnded ended) {
            return numbers.remove(ended.request()) && engine.query(table -> table.isReleased(lease, ended.request()));
        }
        return false;
    }

    void onProcessGone() {
        engine.withdraw(lease, numbers);
    }
}
