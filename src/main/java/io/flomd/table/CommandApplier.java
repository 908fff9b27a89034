package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.Session.CreationWait;
import io.flomd.table.model.Deadlock;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.SessionEnd;
import io.flomd.table.model.SessionId;
import io.flomd.text.BoundedText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a command is next in its sequence, and dispatches it to the class that implements it. Duplicate and
 * out-of-order commands are ignored: they have no effects and do not advance the time.
 */
final class CommandApplier implements LockCommand.Handler {
    private final LockTable table;
    private final TableState state;
    private final ApplyContext context;
    private final SessionCleanup sessionCleanup;

    CommandApplier(LockTable table) {
        this.table = table;
        this.state = table.state;
        this.context = table.context;
        this.sessionCleanup = table.sessionCleanup;
    }

    /** Starts the command if {@code isNext} is true, and returns {@code isNext}. */
    private boolean begin(LockCommand command, boolean isNext) {
        if (isNext) {
            table.begin(command);
        }
        return isNext;
    }

    /**
     * Starts the command and returns its session, or returns null if the command is not next in its session's sequence.
     */
    private @Nullable Session beginNext(LockCommand.SessionCommand command) {
        Session session = table.sessions.get(command.session());
        if (session == null
                || session.lease != null
                || table.sessions.isLost(session.id)
                || command.number() != session.lastNumber + 1) {
            return null;
        }
        session.lastNumber++;
        table.begin(command);
        return session;
    }

    @Override
    public void onOpenSession(LockCommand.OpenSession command) {
        SessionId id = command.session();
        Long last = state.lastOpened.get(id.nodeId());
        if (begin(command, (last == null || id.counter() > last) && id.nodeId() < SessionId.LEASES)) {
            state.noteOpened(id);
            table.sessions.open(id, command.info());
        }
    }

    @Override
    public void onIdentify(LockCommand.Identify command) {
        Session session = beginNext(command);
        if (session != null) {
            session.info = session.info.identifiedAs(command.peerId(), command.process());
        }
    }

    @Override
    public void onAcquire(LockCommand.Acquire command) {
        Session session = beginNext(command);
        if (session != null) {
            // A client makes no request before it has given its promise up.
            table.promises.giveUp(session, Long.MAX_VALUE);
            table.acquireHandler.acquire(session, command.number(), command.request());
        }
    }

    @Override
    public void onRelease(LockCommand.Release command) {
        Session session = beginNext(command);
        if (session != null) {
            release(session, command.resource(), command.rollback());
        }
    }

    private void release(Session session, ResourceName name, boolean rollback) {
        CompoundRequest compound = session.compoundWith(name);
        if (compound != null) {
            table.compounds.release(compound, rollback);
            return;
        } else if (table.creationWaits.cancel(session, name)) {
            return;
        }
        Attachment attachment = session.attachments().get(name.resource());
        if (attachment == null && !session.wasDetached) {
            sessionCleanup.end(session, SessionEnd.RELEASED_UNKNOWN_RESOURCE, name, null);
            return;
        }
        Claim claim = attachment == null ? null : attachment.holders.oldest(name);
        // A client that resumes its session repeats the releases that it cannot be sure of.
        if (claim == null && name.type() == ResourceType.SEQUENCE && session.promise == null) {
            sessionCleanup.end(session, SessionEnd.RELEASED_SEQUENCE_NOT_HELD, name, null);
            return;
        } else if (claim == null && attachment != null) {
            claim = attachment.waiters.oldest(name);
        }
        // Release the claim only if it is not part of a compound request. This keeps clients from releasing a child
        // lock by its internal name instead of the name that they requested.
        if (claim != null && claim.compound() == null) {
            sessionCleanup.release(claim, rollback);
        }
    }

    @Override
    public void onCloseSession(LockCommand.CloseSession command) {
        Session session = beginNext(command);
        if (session != null) {
            sessionCleanup.close(session, command.how());
        }
    }

    @Override
    public void onRetireSession(LockCommand.RetireSession command) {
        Session session = beginNext(command);
        if (session != null) {
            sessionCleanup.drain(session);
        }
    }

    @Override
    public void onStateStopTime(LockCommand.StateStopTime command) {
        Session session = table.sessions.get(command.session());
        if (session != null && begin(command, state.rules.hasStopTimes() && !session.id.isKept())) {
            session.stopTime = command.stopTime();
        }
    }

    @Override
    public void onEndStopTime(LockCommand.EndStopTime command) {
        if (begin(command, state.rules.hasStopTimes())) {
            table.stopping.onStopped(command.session());
        }
    }

    @Override
    public void onMakePromise(LockCommand.MakePromise command) {
        Session session = table.sessions.get(command.session());
        if (session != null && begin(command, state.rules.hasPromises())) {
            table.promises.make(session, command);
        }
    }

    @Override
    public void onEndPromise(LockCommand.EndPromise command) {
        Session session = table.sessions.get(command.session());
        if (session != null && begin(command, session.promise != null)) {
            table.promises.end(session, command);
        }
    }

    @Override
    public void onResume(LockCommand.Resume command) {
        Session session = beginNext(command);
        if (session != null) {
            table.promises.resume(session, command);
        }
    }

    @Override
    public void onRevokeSession(LockCommand.RevokeSession command) {
        Session session = table.sessions.get(command.session());
        if (session != null && begin(command, true)) {
            sessionCleanup.revoke(session, command.reason(), command.immediately());
        }
    }

    @Override
    public void onForgetJob(LockCommand.ForgetJob command) {
        if (begin(command, state.rules.hasJobs())) {
            table.jobs.forget(command.job());
            Resource resource = table.resources.get(command.job());
            if (resource != null && resource.name.type() == ResourceType.SEQUENCE && state.rules.keepsSequences()) {
                table.sessionCleanup.forget(resource);
            }
        }
    }

    @Override
    public void onPauseJobs(LockCommand.PauseJobs command) {
        if (begin(command, state.rules.hasJobAgendas())) {
            table.jobs.pauses.apply(command.pause(), command.wallMillis());
        }
    }

    @Override
    public void onRevokeLock(LockCommand.RevokeLock command) {
        Session session = table.sessions.get(command.session());
        if (session != null && begin(command, session.hasRequest(command.resource(), command.request()))) {
            revokeLock(session, command);
        }
    }

    /** Revokes a lock or refuses a waiter. Does nothing if a deadline has already ended the request. */
    private void revokeLock(Session session, LockCommand.RevokeLock command) {
        ResourceName name = command.resource();
        long number = command.request();
        String reason = command.reason();
        CreationWait wait = session.creationWaits().get(name);
        Attachment attachment = session.attachments().get(name.resource());
        CompoundRequest compound = session.compound(number);
        if (compound != null && compound.isIncomplete()) {
            table.compounds.refuse(compound, Refusal.REVOKED, null, null);
        } else if (wait != null && wait.number == number) {
            sessionCleanup.refuse(wait, Refusal.REVOKED);
        } else if (attachment != null) {
            Claim holder = attachment.holders.of(name, number);
            Claim waiter = attachment.waiters.of(name, number);
            if (holder != null) {
                sessionCleanup.revoke(holder, reason, command.immediately());
                sessionCleanup.afterRevoking(List.of(holder), attachment.resource, reason);
            } else if (waiter != null) {
                sessionCleanup.refuse(waiter, Refusal.REVOKED);
            }
        }
    }

    /**
     * Breaks the deadlock if it still exists. A compound request in the cycle steps back if it can; otherwise the
     * newest request is refused.
     */
    @Override
    public void onEndDeadlock(LockCommand.EndDeadlock command) {
        if (begin(command, state.rules.hasTasks() && table.sessions.contains(command.session()))) {
            DeadlockSearch search =
                    DeadlockSearch.from(table, command.session(), command.resource(), command.request());
            if (search != null) {
                resolveDeadlock(search);
            }
        }
    }

    private void resolveDeadlock(DeadlockSearch search) {
        Deadlock deadlock = search.findCertain();
        if (deadlock == null) {
            return;
        }
        CompoundRequest yielding = search.latestAbleToStepBack();
        if (yielding != null) {
            yielding.stepBack();
            return;
        }
        Claim victim = DeadlockSearch.waiter(table, deadlock.waits().get(0));
        Resource resource = victim.attachment.resource;
        String reason = BoundedText.of(deadlock.describeToFirst());
        resource.refuseWaiter(victim, Refusal.DEADLOCK, null, reason, context);
        sessionCleanup.serve(resource, List.of(victim));
    }

    @Override
    public void onLoseNode(LockCommand.LoseNode command) {
        // Applying this command twice is harmless, because the node's sessions have already ended by then. The check on
        // the id excludes leases, which belong to no node.
        if (begin(command, command.nodeId() < SessionId.LEASES)) {
            table.sessions.markLost(command.nodeId(), command.lastCounter());
            sessionCleanup.endLostSessions();
        }
    }

    @Override
    public void onLoseSessions(LockCommand.LoseSessions command) {
        if (begin(command, state.rules.hasLossGrace() && command.nodeId() < SessionId.LEASES)) {
            sessionCleanup.lose(table.sessions.ofNode(command.nodeId(), command.firstCounter(), command.lastCounter()));
        }
    }

    @Override
    public void onConfigure(LockCommand.Configure command) {
        if (begin(command, command.version() > state.settingsVersion)) {
            state.settingsVersion = command.version();
            state.limits = command.limits();
            state.zone = command.zone();
            grantAll();
        }
    }

    @Override
    public void onRaiseLevel(LockCommand.RaiseLevel command) {
        if (begin(command, command.level() == state.rules.level() + 1)) {
            // Raise the next fencing token to the current time. Other nodes may already have issued tokens above the
            // table's counter. If this cluster was restored from a backup, it may also have issued such tokens itself.
            state.nextToken = Math.max(state.nextToken, context.nowMicros);
            state.rules = new TableRules(command.level());
            grantAll();
        }
    }

    private void grantAll() {
        for (Resource resource : table.resources.all()) {
            resource.settingsChanged(context);
            if (resource.waiterCount() > 0) {
                resource.serveAll(context);
                resource.onNewBarriers();
                table.update(resource);
            }
        }
    }

    @Override
    public void onCountOutage(LockCommand.CountOutage command) {
        if (begin(command, state.rules.keepTimesRunDuringOutages() && command.outageMicros() > 0)) {
            table.leases.countOutage(command.outageMicros());
        }
    }

    @Override
    public void onRecover(LockCommand.Recover command) {
        table.begin(command);
        state.nextToken = Math.max(state.nextToken, context.nowMicros);
        table.leases.revokeAll();
    }

    @Override
    public void onTick(LockCommand.Tick command) {
        table.begin(command);
        // Only leases and lost sessions remain to be handled. begin has already processed the deadlines of resources,
        // as it does before every command.
        table.leases.runDeadlines(command.endsLeases());
        sessionCleanup.endLostSessions();
    }

    @Override
    public void onLease(LeaseCommand command) {
        table.begin(command);
        context.emit(command.acceptLease(table.leases));
    }
}
