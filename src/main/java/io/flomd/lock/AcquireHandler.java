package io.flomd.lock;

import io.flomd.lock.Session.CreationWait;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Grants, queues or refuses requests for locks. */
final class AcquireHandler {
    private final LockTable table;

    AcquireHandler(LockTable table) {
        this.table = table;
    }

    /** Returns the reason for the refusal, or null if the request was not refused. */
    @Nullable
    Refusal acquire(Session session, long number, AcquireRequest original) {
        AcquireRequest request = original.atLevel(table.state.level);
        if (table.state.level >= LockTable.LEVEL_3) {
            table.liveCounts.waitingTasks.onNewRequest(request.task(), table);
        }
        ResourceName name = request.resource();
        forgetLastRequested(session, name);
        if (name.levels() > table.state.limits.get(TableLimit.PATH_LEVELS)) {
            return refuse(session, number, request, Refusal.PATH_TOO_DEEP);
        }
        Resource resource = table.resources.get(name.resource());
        Refusal nameRefusal = resource == null ? Resource.refusalOf(name) : null;
        if (nameRefusal != null) {
            return refuse(session, number, request, nameRefusal);
        }
        table.creationWaits.cancel(session, name);
        if (session.locks() >= table.state.limits.get(TableLimit.LOCKS_PER_SESSION)) {
            return refuse(session, number, request, Refusal.TOO_MANY_LOCKS);
        } else if (resource != null && !table.hasRoomFor(maxBytesOf(session, request))) {
            return refuse(session, number, request, Refusal.TABLE_FULL);
        } else if (resource != null) {
            return decide(session, resource, number, request, table.context.nowMicros, true);
        } else if (!request.mayCreate()) {
            return awaitOrRefuse(session, number, request);
        } else if (table.resources.size() >= table.state.limits.get(TableLimit.RESOURCES)) {
            return refuse(session, number, request, Refusal.TOO_MANY_RESOURCES);
        } else if (table.resourcesPerSource.isAtLimit(
                session.info, table.state.limits.get(TableLimit.RESOURCES_PER_SOURCE))) {
            return refuse(session, number, request, Refusal.TOO_MANY_RESOURCES_OF_SOURCE);
        } else if (!table.hasRoomFor(MemoryEstimate.ofResource(name) + maxBytesOf(session, request))) {
            return refuse(session, number, request, Refusal.TABLE_FULL);
        }
        return create(session, number, request);
    }

    private static long maxBytesOf(Session session, AcquireRequest request) {
        String task = request.task();
        return MemoryEstimate.ofRequest(request.resource())
                + (task == null ? 0 : MemoryEstimate.ofTask(task))
                + MemoryEstimate.ofOptions(request.options())
                + (session.lease == null ? 0 : MemoryEstimate.LEASE_REQUEST);
    }

    /** Detaches the session from the resource of its last request if that is idle and another one is requested. */
    private void forgetLastRequested(Session session, ResourceName name) {
        Attachment last = session.lastRequested;
        if (last != null && !last.resource.name.equals(name.resource())) {
            session.lastRequested = null;
            table.context.noteIdle(last);
            table.update(last.resource);
        }
    }

    private @Nullable Refusal create(Session session, long number, AcquireRequest request) {
        ResourceName name = request.resource();
        Resource resource = Resource.create(name, table.state.nextOrder++, request.lifespanMillis());
        table.add(resource);
        if (table.state.limits.get(TableLimit.RESOURCES_PER_SOURCE) > 0) {
            resource.source = table.resourcesPerSource.add(session.info.source());
        }
        table.context.emit(new LockEffect.ResourceCreated(resource.name));
        Refusal refusal = decide(session, resource, number, request, table.context.nowMicros, true);
        if (table.creationWaits.areAwaited(resource)) {
            table.catchUp(resource);
        }
        return refusal;
    }

    /** Decides requests that waited for the creation of the resource, as many as one command may. */
    void decideCreationWaits(Resource resource) {
        for (CreationWait wait : table.creationWaits.take(resource)) {
            decide(wait.session, resource, wait.number, wait.request, wait.sinceMicros, false);
        }
    }

    private @Nullable Refusal decide(
            Session session,
            Resource resource,
            long number,
            AcquireRequest request,
            long sinceMicros,
            boolean immediate) {
        Attachment attachment = table.attach(session, resource);
        if (immediate && session.lease == null) {
            session.lastRequested = attachment;
        }
        LockMode mode = Resource.effectiveMode(request);
        int quantity = Resource.effectiveQuantity(request);
        Claim claim = new Claim(
                attachment, number, request.resource(), mode, quantity, sinceMicros, table.state.nextArrival++);
        claim.task = request.task();
        claim.options = request.options();
        claim.prioritize(claim.options.priority());
        if (resource.hasPriorityWaiter() && PriorityRules.isOfHolder(claim)) {
            claim.prioritize(Claim.OF_HOLDER);
        }
        Refusal refusal = null;
        List<Claim> revoked = claim.options.takesOver() ? revokeBlockers(claim, resource) : List.of();
        if (!resource.isPossible(claim)) {
            refusal = Refusal.IMPOSSIBLE;
        } else if (resource.isGrantable(claim, table.context)) {
            resource.grant(claim, immediate, table.context);
            if (claim.options.priority() > 0) {
                // The grant may have been the last one before a waiter that gets its turn now.
                resource.serveAll(table.context);
            }
        } else if (!request.mayWait()) {
            refusal = Refusal.BUSY;
        } else if (resource.waitsForItself(claim, table.context)) {
            refusal = Refusal.WAITS_FOR_ITSELF;
        } else if (resource.waiterCount() >= table.state.limits.get(TableLimit.WAITERS_PER_RESOURCE)) {
            refusal = Refusal.TOO_MANY_WAITERS;
        } else {
            resource.enqueue(List.of(claim), table.context);
            attachment.addWaiter(claim);
            table.context.emit(new LockEffect.Enqueued(
                    session.id, number, request.resource(), mode, immediate, resource.blockingHolder(claim)));
            if (claim.hasPriority()) {
                PriorityRules.letHoldersPass(resource, table.context);
                resource.serveAll(table.context);
            }
        }
        if (refusal != null) {
            resource.discard(claim);
            SessionInfo holder = refusal == Refusal.IMPOSSIBLE ? null : resource.blockingHolder(claim);
            table.context.emit(new LockEffect.Refused(
                    session.id, number, request.resource(), mode, refusal, immediate, holder, null));
            table.context.noteIdle(attachment);
        } else if (claim.options.group() != null) {
            replaceGroup(claim, resource);
        }
        if (!revoked.isEmpty()) {
            table.sessionCleanup.afterRevoking(revoked, resource, claim.takeOverReason());
        }
        table.update(resource);
        return refusal;
    }

    /**
     * Revokes the locks that block the claim. Revokes none if these are more than
     * {@link LockTable#MAX_LOST_PER_COMMAND}, or if the claim could not be granted without them either. The caller must
     * then grant the claim and other waiters.
     */
    private List<Claim> revokeBlockers(Claim claim, Resource resource) {
        if (!resource.isPossible(claim) || !resource.isOpen(table.context)) {
            return List.of();
        }
        List<Claim> blockers = resource.blockersOf(claim);
        if (blockers.size() > LockTable.MAX_LOST_PER_COMMAND) {
            return List.of();
        }
        claim.prioritize(Claim.TAKES_OVER);
        blockers.forEach(holder -> table.sessionCleanup.revoke(holder, claim.takeOverReason()));
        return blockers;
    }

    /** Refuses all waiters of the claim's group but the latest one, which may have waited elsewhere before. */
    private void replaceGroup(Claim claim, Resource resource) {
        List<Claim> replaced = new ArrayList<>();
        Claim latest = claim;
        boolean waits = false;
        for (Claim waiter : resource.waitersAfter(Long.MIN_VALUE)) {
            if (waiter == claim) {
                waits = true;
            } else if (waiter.name.equals(claim.name)
                    && Objects.equals(waiter.options.group(), claim.options.group())) {
                if (waiter.isLaterThan(claim)) {
                    latest = waiter;
                } else {
                    replaced.add(waiter);
                }
            }
        }
        if (latest != claim && waits) {
            replaced.add(claim);
        }
        SessionInfo successor = latest.client();
        String reason = "replaced by " + successor.displayName();
        replaced.forEach(waiter -> resource.refuseWaiter(waiter, Refusal.REPLACED, successor, reason, table.context));
        resource.serve(replaced, table.context);
    }

    private Refusal refuse(Session session, long number, AcquireRequest request, Refusal refusal) {
        table.context.emit(new LockEffect.Refused(
                session.id, number, request.resource(), Resource.effectiveMode(request), refusal, true));
        return refusal;
    }

    private @Nullable Refusal awaitOrRefuse(Session session, long number, AcquireRequest request) {
        AppendList<CreationWait> waits =
                table.creationWaits.awaited.get(request.resource().resource());
        if (!request.mayWait()) {
            return refuse(session, number, request, Refusal.NO_SUCH_RESOURCE);
        } else if ((waits == null ? 0 : waits.size()) >= table.state.limits.get(TableLimit.WAITERS_PER_RESOURCE)) {
            return refuse(session, number, request, Refusal.TOO_MANY_WAITERS);
        } else if (!table.hasRoomFor(maxBytesOf(session, request))) {
            return refuse(session, number, request, Refusal.TABLE_FULL);
        }
        CreationWait wait =
                new CreationWait(session, number, request, table.context.nowMicros, table.state.nextArrival++);
        table.creationWaits.add(wait);
        table.context.emit(new LockEffect.AwaitsCreation(session.id, number, request.resource(), wait.mode()));
        return null;
    }
}
