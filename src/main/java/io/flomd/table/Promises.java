package io.flomd.table;

import io.flomd.table.model.Absence;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Honours the promises of stopping servers, from table level 6 on (ADR-28). A promise keeps a session's locks for a
 * grace time. It ends early only when the client confirms that it no longer relies on it, by a revocation, or when the
 * client's host has rebooted.
 *
 * <p>A <b>lease</b> with a promise lives for the grace time after every renewal. Its client may therefore count from
 * any confirmed renewal, however late the news of the promise arrives. Until it returns, a request whose turn comes is
 * refused, and the client repeats it.
 *
 * <p>The session of a <b>connection</b> moves to an id that belongs to no node, so that the end of its connection or
 * node does not affect it. Resuming moves it to the id of a new connection. If that one ends before the confirmation,
 * the session moves back.
 */
final class Promises {
    /**
     * The session timeout of a connection whose host has rebooted. Work that it has started elsewhere, such as a
     * database statement, can end in this time. Changing it requires a new table level.
     */
    private static final long CONNECTION_TIMEOUT_MICROS = 30_000_000;

    private final LockTable table;
    private final Set<Promise> all = new LinkedHashSet<>();
    private final Map<LeaseKey, Promise> ofConnections = new LinkedHashMap<>();

    Promises(LockTable table) {
        this.table = table;
    }

    Absence absence() {
        int sessions = 0;
        long longestMicros = 0;
        for (Promise promise : all) {
            if (promise.isAbsent) {
                sessions++;
                longestMicros = Math.max(longestMicros, remainingMicros(promise));
            }
        }
        return new Absence(sessions, longestMicros);
    }

    long remainingMicros(Promise promise) {
        return Math.max(0, promise.untilMicros - table.state.monotonicMicros);
    }

    /** Implements {@link LockCommand.MakePromise}. */
    void make(Session session, LockCommand.MakePromise command) {
        long boot = commonBoot(session.promise, command.boot());
        Lease lease = session.lease;
        if (lease != null) {
            if (command.key().equals(lease.key)) {
                makeToLease(lease, command.graceMicros(), boot);
            }
            return;
        }
        table.sessionCleanup.drain(session);
        Promise promise = session.promise;
        if (session.locks() == 0 || (promise == null && ofConnections.containsKey(command.key()))) {
            return;
        } else if (promise == null) {
            promise = new Promise(session, command.key(), table.state.nextArrival++);
            promise.number = session.lastNumber;
            add(promise);
        }
        announce(promise, command.graceMicros(), boot);
        table.leases.schedule(promise, promise.untilMicros);
        moveAway(promise, SessionEnd.RETIRED);
    }

    /** Clients on several hosts can share a lease, and the reboot of one host says nothing about the others. */
    private long commonBoot(@Nullable Promise earlier, long boot) {
        return table.state.rules.promisesRecordBoots() && (earlier == null || earlier.boot == boot) ? boot : 0;
    }

    private void makeToLease(Lease lease, long graceMicros, long boot) {
        Session session = lease.session;
        Promise promise = session.promise;
        if (promise == null) {
            promise = new Promise(session, null, table.state.nextArrival++);
            add(promise);
        }
        promise.number = table.state.nextArrival++;
        announce(promise, graceMicros, boot);
        // An incomplete request for several locks would block others with the locks that it already has.
        session.compounds().forEach(compound -> table.compounds.refuse(compound, Refusal.RETIRED, null, null));
    }

    private void announce(Promise promise, long graceMicros, long boot) {
        promise.boot = boot;
        promise.graceMicros = Math.max(promise.graceMicros, graceMicros);
        promise.untilMicros = table.state.monotonicMicros + promise.graceMicros;
        promise.isAbsent = true;
        table.context.emit(new LockEffect.Promised(promise.session.id, promise.number, graceMicros));
    }

    /** Adds a new or restored promise. */
    void add(Promise promise) {
        promise.session.promise = promise;
        all.add(promise);
        if (promise.key != null) {
            ofConnections.put(promise.key, promise);
            table.leases.schedule(promise, promise.untilMicros);
        }
    }

    /** Ends the promise to a session, if it has one. */
    void remove(Session session) {
        Promise promise = session.promise;
        if (promise != null) {
            session.promise = null;
            all.remove(promise);
            ofConnections.remove(promise.key);
            table.leases.schedule(promise, Long.MAX_VALUE);
        }
    }

    /** Implements {@link LockCommand.Resume}. */
    void resume(Session fresh, LockCommand.Resume command) {
        SessionId id = fresh.id;
        fresh.lastNumber = command.lastNumber();
        Promise promise = ofConnections.get(command.key());
        String refusal = null;
        if (promise == null || promise.number != command.promise()) {
            refusal = "it has no such session";
        } else if (command.attempt() <= promise.attempt || !isUnused(fresh)) {
            refusal = "the attempt is out of order";
        } else if (promise.isBroken || hasLostPart(promise.session)) {
            refusal = "one of the locks was revoked, or its parent lock has ended";
        } else {
            Session resumed = promise.session;
            table.sessions.remove(id);
            move(resumed, id, SessionEnd.RETIRED);
            resumed.info = fresh.info;
            resumed.stopTime = fresh.stopTime.micros() > 0 ? fresh.stopTime : resumed.stopTime;
            resumed.lastNumber = fresh.lastNumber;
            // The client may release a name that the session no longer knows.
            resumed.wasDetached = true;
            promise.attempt = command.attempt();
            promise.isAbsent = false;
        }
        table.context.emit(new LockEffect.Resumed(id, refusal));
    }

    private static boolean hasLostPart(Session session) {
        for (CompoundRequest compound : session.compounds()) {
            if (compound.loss != null) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnused(Session session) {
        return session.locks() == 0 && session.attachments().isEmpty() && session.promise == null;
    }

    List<LockCommand.EndPromise> endsOf(long boot) {
        List<LockCommand.EndPromise> ends = new ArrayList<>();
        for (Promise promise : all) {
            if (boot != 0 && promise.boot == boot) {
                ends.add(new LockCommand.EndPromise(promise.session.id, 0, promise.number, boot));
            }
        }
        return ends;
    }

    /** Implements {@link LockCommand.EndPromise}. */
    void end(Session session, LockCommand.EndPromise command) {
        Promise promise = session.promise;
        if (command.endedBoot() == 0) {
            giveUp(session, command.promise());
        } else if (promise != null && promise.boot == command.endedBoot() && promise.number <= command.promise()) {
            shortenToTimeout(promise);
        }
    }

    /** The session stays absent meanwhile, so that none of its waiting requests is granted. */
    private void shortenToTimeout(Promise promise) {
        Lease lease = promise.session.lease;
        long timeoutMicros = lease == null ? CONNECTION_TIMEOUT_MICROS : lease.ttlMicros;
        long nowMicros = table.state.monotonicMicros;
        promise.boot = 0;
        promise.graceMicros = 0;
        promise.untilMicros = nowMicros + Math.min(remainingMicros(promise), timeoutMicros);
        if (lease == null) {
            table.leases.schedule(promise, promise.untilMicros);
        } else {
            table.leases.schedule(lease, nowMicros + Math.min(lease.deadlineMicros() - nowMicros, timeoutMicros));
            promise.untilMicros = Math.min(promise.untilMicros, lease.deadlineMicros());
        }
    }

    void giveUp(Session session, long number) {
        Promise promise = session.promise;
        if (promise != null && promise.number <= number && !session.id.isAbsent()) {
            remove(session);
        }
    }

    void onRenewed(Session session) {
        Promise promise = session.promise;
        if (promise != null) {
            promise.isAbsent = false;
            promise.untilMicros = table.state.monotonicMicros + promise.graceMicros;
        }
    }

    /** Called when a lease is due to expire. Returns whether its promise keeps its locks for longer. */
    boolean prolongs(Lease lease) {
        Promise promise = lease.session.promise;
        if (promise == null || remainingMicros(promise) == 0) {
            return false;
        }
        promise.isAbsent = true;
        table.leases.schedule(lease, promise.untilMicros);
        table.sessionCleanup.drain(lease.session);
        return true;
    }

    /** Called before a session ends. Returns whether it stays, because its client may not know that it was resumed. */
    boolean keeps(Session session, SessionEnd end) {
        Promise promise = session.promise;
        boolean isDisconnect = end == SessionEnd.CLOSED || end == SessionEnd.NODE_LOST;
        if (promise != null && promise.key != null && !promise.isAbsent && isDisconnect && session.locks() > 0) {
            moveAway(promise, end);
            return true;
        }
        remove(session);
        return false;
    }

    /** Handles the end of the grace time of a connection. Returns the amount of work. */
    int expire(Promise promise) {
        int work = 1 + promise.session.locks();
        remove(promise.session);
        if (promise.isAbsent) {
            table.sessionCleanup.end(promise.session, SessionEnd.EXPIRED, null, null);
        }
        return work;
    }

    private void moveAway(Promise promise, SessionEnd end) {
        promise.isAbsent = true;
        move(promise.session, new SessionId(SessionId.ABSENT, promise.order + 1), end);
    }

    private void move(Session session, SessionId to, SessionEnd end) {
        SessionId from = session.id;
        table.sessions.move(session, to);
        table.context.emit(new LockEffect.SessionEnded(from, end, null, null));
    }
}
