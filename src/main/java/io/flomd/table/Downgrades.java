package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.CompoundRequest.Part;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.LeasedLock;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.Refusal;
import io.flomd.table.model.RequestPart;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes held locks to weaker modes atomically, so that no waiter can get the lock in between. The locks keep their
 * fencing tokens.
 */
record Downgrades(LockTable table) {

    /**
     * Answers the request of a connection that {@linkplain io.flomd.table.model.Compound#downgrades downgrades} its
     * locks.
     *
     * @return the reason for the refusal, or null if the request was not refused
     */
    @Nullable
    Refusal ofConnection(Session session, long number, AcquireRequest request) {
        List<Claim> holders = new ArrayList<>();
        for (RequestPart requested : request.parts()) {
            Claim holder = session.lease == null ? holderOf(session, requested.resource()) : null;
            if (holder != null) {
                holders.add(holder);
            }
        }
        String problem = holders.size() < request.parts().size()
                ? "the connection does not hold the lock"
                : apply(holders, request.parts());
        if (problem != null) {
            table.context.emit(new LockEffect.Refused(
                    session.id, number, request.resource(), request.mode(), Refusal.NOT_COVERED, true, null, problem));
            return Refusal.NOT_COVERED;
        }
        List<LeasedLock> locks = new ArrayList<>();
        holders.forEach(holder -> locks.add(asRequested(holder)));
        table.context.emit(new LockEffect.AllGranted(session.id, number, locks, true));
        return null;
    }

    private static @Nullable Claim holderOf(Session session, ResourceName name) {
        CompoundRequest compound = session.compoundWith(name);
        if (compound != null) {
            for (Part part : compound.parts) {
                if (part.requested.resource().equals(name) && compound.state == CompoundRequest.State.HELD) {
                    return part.claim;
                }
            }
            return null;
        }
        Attachment attachment = session.attachments().get(name.resource());
        Claim holder = attachment == null ? null : attachment.holders.oldest(name);
        // Ignore locks of compound requests here. This keeps clients from downgrading a child lock by its internal name
        // instead of the name that they requested.
        return holder == null || holder.compound() != null ? null : holder;
    }

    private static LeasedLock asRequested(Claim holder) {
        CompoundRequest compound = holder.compound();
        return compound == null
                ? holder.asLeased()
                : compound.locks().get(compound.parts.indexOf(compound.partOf(holder)));
    }

    /**
     * Changes each lock to the mode of the part at the same index. Either all locks are changed or none.
     *
     * @return the reason why the downgrade is not allowed, or null if it has succeeded
     */
    @Nullable
    String apply(List<Claim> holders, List<RequestPart> requested) {
        for (int i = 0; i < holders.size(); i++) {
            Claim holder = holders.get(i);
            LockMode mode = requested.get(i).mode();
            if (!table.state.rules.hasDowngrades()) {
                return "the lock table has not reached table level 4";
            } else if (!holder.mode.covers(mode)) {
                return "mode " + mode + " is not weaker than mode " + holder.mode;
            } else if (!table.families.wouldCoverChildren(holder, mode)) {
                return "mode " + mode + " does not cover the requests under the lock";
            }
        }
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).mode != requested.get(i).mode()) {
                change(holders.get(i), requested.get(i).mode());
            }
        }
        return null;
    }

    private void change(Claim holder, LockMode mode) {
        CompoundRequest compound = holder.compound();
        if (compound != null) {
            Part part = compound.partOf(holder);
            part.requested = part.requested.withMode(mode);
        }
        table.context.emit(new LockEffect.Downgraded(holder.session(), holder.request, holder.name, holder.mode, mode));
        table.liveCounts.countHolder(holder, -1);
        holder.attachment.resource.changeMode(holder, mode);
        table.liveCounts.countHolder(holder, 1);
        table.serveLater(holder.attachment.resource);
    }
}
