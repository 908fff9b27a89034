package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import java.util.List;

/** A single lock with modes (FLoM protocol, simple resource). */
final class SimpleResource extends QueuedResource {
    private final ModeCounts held = new ModeCounts();

    SimpleResource(ResourceName name, long order, int lifespanMillis) {
        super(name, order, lifespanMillis, Demand.MODES);
    }

    @Override
    int offer(ApplyContext context) {
        return held.compatibleModes();
    }

    @Override
    int demandOf(Claim claim) {
        return claim.mode.bit();
    }

    @Override
    boolean fits(Claim claim, ApplyContext context) {
        return (held.compatibleModes() & claim.mode.bit()) != 0;
    }

    @Override
    boolean excludes(Attachment holder, Claim claim) {
        return (holder.compatibleModes() & claim.mode.bit()) == 0;
    }

    @Override
    int offerIfOnlyHolder(Attachment holder) {
        return holder.compatibleModes();
    }

    @Override
    void removeUsage(Claim claim, boolean rollback) {
        held.remove(claim.mode);
        updateSessionUsage(claim, -1);
    }

    @Override
    void updateSessionUsage(Claim claim, int sign) {
        ModeCounts modes = claim.attachment.heldModes();
        if (sign > 0) {
            modes.add(claim.mode);
        } else {
            modes.remove(claim.mode);
        }
    }

    @Override
    void restoreHolder(Claim claim) {
        held.add(claim.mode);
        updateSessionUsage(claim, 1);
    }

    @Override
    boolean fitsWithout(List<Claim> ignored, Claim claim) {
        ignored.forEach(holder -> held.remove(holder.mode));
        boolean fits = (held.compatibleModes() & claim.mode.bit()) != 0;
        ignored.forEach(holder -> held.add(holder.mode));
        return fits;
    }

    @Override
    void changeMode(Claim holder, LockMode mode) {
        removeUsage(holder, false);
        holder.mode = mode;
        restoreHolder(holder);
    }
}
