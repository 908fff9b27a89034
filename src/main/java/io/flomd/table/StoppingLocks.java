package io.flomd.table;

import io.flomd.table.model.SessionId;
import io.flomd.table.model.StopTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Keeps the locks that have ended without their client's release, for that client's {@link StopTime} (ADR-24).
 *
 * <p>Such a lock is <i>stopping</i>. It moves to an internal session, as a kept lock does ({@link Leases}), and
 * remembers its {@link Origin}, so that the release can still find it. A stopping child lock counts as running, and so
 * keeps its parent locked.
 */
final class StoppingLocks {
    private static final Comparator<Origin> ORDER = Comparator.comparing(Origin::session)
            .thenComparingLong(Origin::request)
            .thenComparingLong(Origin::token);

    private final LockTable table;

    /** The internal session of each stopping lock. */
    private final NavigableMap<Origin, Session> keepers = new TreeMap<>(ORDER);

    /** The request that has lost a lock, and the fencing token of that lock. */
    record Origin(SessionId session, long request, long token) {}

    StoppingLocks(LockTable table) {
        this.table = table;
    }

    int count() {
        return keepers.size();
    }

    /** Whether the lock would be kept if it ended without its release. Nobody works under a provisional lock. */
    static boolean wouldStop(Claim holder) {
        return holder.attachment.session.stopTime.micros() > 0 && !holder.isProvisional();
    }

    /** Whether a claim that has no lock yet has revoked its blockers, and must wait for their holders to stop. */
    boolean isTakingOver(Claim claim) {
        return table.state.rules.hasStopTimes()
                && claim.priority() == Claim.TAKEOVER_PRIORITY
                && !claim.attachment.resource.blockersOf(claim).isEmpty();
    }

    /** Moves a lock that {@link #wouldStop} to its internal session. The caller must update the resource. */
    void begin(Claim holder) {
        Session owner = holder.attachment.session;
        table.leases.keepWhileStopping(
                holder, new Origin(owner.id, holder.request, holder.token), owner.stopTime.micros());
    }

    /** Like {@link #begin}, for all locks of a session that ends. */
    void beginAll(Session session) {
        if (session.stopTime.micros() == 0) {
            return;
        }
        List<Claim> holders = new ArrayList<>();
        session.attachments().values().forEach(attachment -> attachment.holders.forEach(holders::add));
        holders.removeIf(holder -> !wouldStop(holder));
        holders.forEach(this::begin);
        holders.forEach(holder -> table.update(holder.attachment.resource));
    }

    /** Marks a new or restored internal session. Its lease must not have a deadline yet. */
    void add(Session keeper, Origin origin) {
        keeper.stoppingFor = origin;
        keepers.put(origin, keeper);
        table.memory.add(MemoryEstimate.STOPPING);
    }

    /** Forgets a session that ends. */
    void remove(Session session) {
        if (session.stoppingFor != null && keepers.remove(session.stoppingFor) != null) {
            table.memory.add(-MemoryEstimate.STOPPING);
        }
    }

    /** Frees the stopping locks of one request, because its client has released it. */
    void onReleased(SessionId session, long request) {
        end(session, request, request);
    }

    /** Frees all stopping locks of a session. */
    void onStopped(SessionId session) {
        end(session, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private void end(SessionId session, long firstRequest, long lastRequest) {
        if (keepers.isEmpty()) {
            return;
        }
        Origin first = new Origin(session, firstRequest, Long.MIN_VALUE);
        Origin last = new Origin(session, lastRequest, Long.MAX_VALUE);
        for (Session keeper : List.copyOf(keepers.subMap(first, last).values())) {
            table.leases.endKeeping(Objects.requireNonNull(keeper.lease));
        }
    }
}
