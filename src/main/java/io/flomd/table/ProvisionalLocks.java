package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.CompoundRequest.State;
import io.flomd.table.collection.Items;
import io.flomd.table.model.AcquireOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which locks an incomplete compound request may hold while it waits.
 *
 * <p>At first it holds none, so it blocks nobody. When its turn comes at one lock and another one is busy, it has
 * <i>missed a turn</i> and moves to that lock's queue. After {@link LockTable#MAX_MISSED_TURNS}, or if it has a
 * priority, it <i>insists</i>: it holds the parts that precede the awaited one, so it cannot starve. Even then it
 * yields them to a request that names a parent lock, because it may be waiting for that very parent.
 */
record ProvisionalLocks(LockTable table) {
    /** Maximum number of holders or waiters of one resource that are examined for one part. */
    private static final int MAX_EXAMINED = 64;

    private boolean isInForce() {
        return table.state.rules.waitingCompoundsYieldLocks();
    }

    private static boolean insists(CompoundRequest compound) {
        AcquireOptions options = compound.request.options();
        return compound.stepsBack >= LockTable.MAX_MISSED_TURNS || options.priority() > 0 || options.takesOver();
    }

    /**
     * Returns the part to request next, or null if all are held. A busy part comes first, so that the request uses up
     * no sequence value or timestamp that it would have to give up.
     */
    @Nullable
    Part nextPart(CompoundRequest compound) {
        if (isInForce() && compound.request.mayWait() && !insists(compound)) {
            for (Part part : compound.parts) {
                if (!part.isHeld() && !part.isChild() && isBusy(compound, part)) {
                    return part;
                }
            }
        }
        return compound.nextPart();
    }

    private boolean isBusy(CompoundRequest compound, Part part) {
        Resource resource = table.resources.get(part.filedName.resource());
        return resource != null && !resource.isGrantable(probe(resource, compound, part), table.context);
    }

    private Claim probe(Resource resource, CompoundRequest compound, Part part) {
        return table.acquireHandler.probe(resource, part.request(compound.request, null));
    }

    /** If the request names a parent lock, releases the provisional locks of waiting requests that block this part. */
    void makeWayFor(CompoundRequest compound, Part part) {
        Resource resource = table.resources.get(part.filedName.resource());
        if (!isInForce() || resource == null || !namesParent(compound)) {
            return;
        }
        for (Claim holder : blockers(probe(resource, compound, part))) {
            CompoundRequest other = holder.compound();
            if (other != null && other.state == State.ACQUIRING && other.canStepBack() && other.isWaiting()) {
                giveUp(other, other.holders(), true);
            }
        }
    }

    /**
     * Releases the locks that the request must not hold while this part waits.
     *
     * @param hadTurn whether the request has waited before
     */
    void onWaiting(CompoundRequest compound, Part awaited, boolean hadTurn) {
        if (!isInForce()) {
            return;
        }
        List<Claim> held = compound.holders();
        if (!insists(compound)) {
            giveUp(compound, held, hadTurn);
        } else if (compound.canStepBack() && Items.any(held, holder -> blocksOwner(holder, compound))) {
            giveUp(compound, held, true);
        } else {
            // Holding a later lock while waiting for an earlier one could cause a deadlock.
            held.removeIf(holder -> ResourceName.ACQUISITION_ORDER.compare(holder.name, awaited.filedName) < 0);
            giveUp(compound, held, false);
        }
    }

    /** Whether the lock blocks the waiting part of another request that names a parent lock. */
    private static boolean blocksOwner(Claim holder, CompoundRequest own) {
        Resource resource = holder.attachment.resource;
        int left = MAX_EXAMINED;
        for (Claim waiter : resource.waitersAfter(Long.MIN_VALUE)) {
            CompoundRequest other = waiter.compound();
            if (left-- == 0) {
                break;
            } else if (other != null && other != own && namesParent(other) && resource.blocks(holder, waiter)) {
                return true;
            }
        }
        return false;
    }

    private static boolean namesParent(CompoundRequest compound) {
        return Items.any(compound.parts, part -> part.requested.parent() != null);
    }

    /** Releases provisional locks. The waiting part keeps its place in its queue. */
    private void giveUp(CompoundRequest compound, List<Claim> locks, boolean counts) {
        if (counts && !locks.isEmpty()) {
            compound.stepsBack++;
        }
        locks.forEach(holder -> table.sessionCleanup.release(holder, true));
    }

    /** Whether the claim is blocked by locks, but by none that a client has received. */
    boolean areOnlyBlockersOf(Claim claim) {
        List<Claim> blockers = isInForce() && table.compounds.hasIncomplete() ? blockers(claim) : List.of();
        return !blockers.isEmpty() && !Items.any(blockers, holder -> !holder.isProvisional());
    }

    private static List<Claim> blockers(Claim claim) {
        Resource resource = claim.attachment.resource;
        List<Claim> blockers = new ArrayList<>();
        int left = CompoundRequests.MAX_YIELDING;
        for (Claim holder : resource.holders) {
            if (left-- == 0 || blockers.size() == MAX_EXAMINED) {
                break;
            } else if (holder.canBlock() && resource.blocks(holder, claim)) {
                blockers.add(holder);
            }
        }
        return blockers;
    }
}
