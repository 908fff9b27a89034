package io.flomd.testing;

import static io.flomd.testing.LockInvariants.require;

import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the guarantees of leases, which must hold even if commands are duplicated or reordered. */
final class LeaseInvariants {
    private final Set<Request> granted = new HashSet<>();
    private final Set<Request> over = new HashSet<>();
    /** For each internal session that keeps a lock, the monotonic time until which the lock must stay held. */
    private final Map<SessionId, Long> keptUntil = new HashMap<>();

    private long monotonicMicros;

    private record Request(SessionId session, long number) {}

    /** @throws AssertionError if an invariant is violated */
    void check(LockCommand command, List<LockEffect> effects) {
        if (command instanceof LockCommand.Tick tick) {
            monotonicMicros = Math.max(monotonicMicros, tick.monotonicMicros());
        }
        long answers = effects.stream()
                .filter(effect -> effect instanceof LockEffect.LeaseReply)
                .count();
        require(answers == (command instanceof LeaseCommand ? 1 : 0), "not one answer to each command", effects);
        if (command instanceof LockCommand.CountOutage outage) {
            keptUntil.replaceAll((keeper, until) -> until - outage.outageMicros());
        }
        boolean mayEnd = command instanceof LockCommand.Tick tick && tick.endsLeases();
        for (LockEffect effect : effects) {
            require(mayEnd || !(effect instanceof LockEffect.Expired), "a lock ended by time before its time", effect);
            follow(effect);
        }
    }

    private void follow(LockEffect effect) {
        if (effect instanceof LockEffect.Granted grant && grant.session().isLease()) {
            Request request = new Request(grant.session(), grant.request());
            require(granted.add(request), "a request got its lock twice", effect);
            require(!over.contains(request), "a request got its lock though it was over", effect);
        } else if (effect instanceof LockEffect.Kept kept) {
            over.add(new Request(kept.session(), kept.request()));
            keptUntil.put(kept.keeper(), monotonicMicros + kept.leftMicros());
        } else if (effect instanceof LockEffect.Released released) {
            over.add(new Request(released.session(), released.request()));
        } else if (effect instanceof LockEffect.SessionEnded ended) {
            Long until = keptUntil.remove(ended.session());
            boolean early = until != null && until > monotonicMicros;
            require(!early || ended.reason() != null, "a kept lock was free before its time", effect);
        } else if (effect instanceof LockEffect.LeaseReply stands) {
            if (stands.status() == LeaseStatus.OPENED) {
                // Forget the session's earlier requests. They belong to an earlier lease with the same secret, which
                // the table no longer remembers.
                granted.removeIf(request -> request.session.equals(stands.session()));
                over.removeIf(request -> request.session.equals(stands.session()));
            }
            Request request = new Request(stands.session(), stands.request());
            boolean lives = stands.status() == LeaseStatus.HELD || stands.status() == LeaseStatus.WAITING;
            require(!lives || !over.contains(request), "a request is back that was over", effect);
            if (stands.request() > 0
                    && !lives
                    && stands.status() != LeaseStatus.OTHER_REQUEST
                    && stands.status() != LeaseStatus.NO_LEASE) {
                over.add(request);
            }
        }
    }
}
