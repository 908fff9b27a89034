package io.flomd.observability;

import io.flomd.engine.ClientLog;
import io.flomd.engine.EngineObserver;
import io.flomd.engine.HoldEnd;
import io.flomd.engine.HoldEnds;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.table.model.SessionInfo;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts ended leases by reason, and logs a warning when a lease expires while it holds locks. In a cluster, every node
 * logs the warning, but only the node whose command ended a lease counts it. Called under the engine's lock.
 */
public final class LeaseEndMeters implements EngineObserver {
    /**
     * Tag value for a lease that expired while it held locks. The meter for lost connections uses the same tag value
     * for a vanished peer.
     */
    private static final String VANISHED = "vanished";

    private static final Logger LOG = LoggerFactory.getLogger(LeaseEndMeters.class);

    private final Map<SessionEnd, SafeCounter> ends = new EnumMap<>(SessionEnd.class);

    private final SafeCounter vanished;
    /** Clients of the open leases. */
    private final Map<SessionId, SessionInfo> clients = new HashMap<>();
    /** Number of locks that the current command has freed for {@link #freedLease}. */
    private int freed;

    private @Nullable SessionId freedLease;
    private @Nullable ResourceName lastFreed;
    private boolean isLocalCommand = true;

    public LeaseEndMeters(Meters meters) {
        for (SessionEnd end : List.of(
                SessionEnd.CLOSED, SessionEnd.EXPIRED, SessionEnd.REVOKED, SessionEnd.RETIRED, SessionEnd.CRASHED)) {
            ends.put(end, meters.counter(LockMeters.LEASES_ENDED, MeterNames.of(end)));
        }
        vanished = meters.counter(LockMeters.LEASES_ENDED, VANISHED);
    }

    /**
     * Forgets the clients of all leases after a snapshot was restored, because those leases may no longer exist. If one
     * of them does exist and ends later, it is still counted.
     */
    void onRestore() {
        clients.clear();
    }

    @Override
    public void onOrigin(boolean isLocal) {
        isLocalCommand = isLocal;
    }

    @Override
    public void onApplied(LockCommand command, List<LockEffect> effects) {
        freed = 0;
        HoldEnds holdEnds = HoldEnds.in(effects);
        for (int i = 0; i < effects.size(); i++) {
            LockEffect effect = effects.get(i);
            SessionId session = effect.session();
            if (session != null && session.isLease()) {
                onEffect(command, session, effect, holdEnds);
            }
        }
    }

    private void onEffect(LockCommand command, SessionId lease, LockEffect effect, HoldEnds holdEnds) {
        HoldEnd loss = holdEnds.lossOf(effect);
        if (loss == HoldEnd.CRASHED || (effect instanceof LockEffect.Released && loss == HoldEnd.NOT_RENEWED)) {
            freed = freed > 0 && lease.equals(freedLease) ? freed + 1 : 1;
            freedLease = lease;
            lastFreed = effect.resource();
        } else if (effect instanceof LockEffect.SessionEnded ended) {
            onEnd(ended, clients.remove(lease));
        } else if (command instanceof LeaseCommand.Open opened
                && effect instanceof LockEffect.LeaseReply reply
                && reply.status() == LeaseStatus.OPENED) {
            clients.put(lease, opened.info());
        }
    }

    private void onEnd(LockEffect.SessionEnded ended, @Nullable SessionInfo client) {
        boolean hadLocks = freed > 0 && ended.session().equals(freedLease);
        // A program may exit without closing its client, so that is a crash only if it held locks.
        SessionEnd end = ended.end() == SessionEnd.CRASHED && !hadLocks ? SessionEnd.CLOSED : ended.end();
        boolean hasVanished = end == SessionEnd.EXPIRED && hadLocks;
        SafeCounter counter = hasVanished ? vanished : ends.get(end);
        if (counter != null && isLocalCommand) {
            counter.increment();
        }
        if (hadLocks && client != null && lastFreed != null) {
            ClientLog.about(LOG.atWarn(), client, ended.session())
                    .log(
                            hasVanished
                                    ? "{} has vanished; its lease expired and its locks were released: {}{}"
                                    : "{} has crashed or exited without a release; its lease was ended: {}{}",
                            ClientLog.name(client),
                            lastFreed.text(),
                            freed == 1 ? "" : " and " + (freed - 1) + " more");
        }
    }
}
