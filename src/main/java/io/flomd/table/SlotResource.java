package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.ArrayList;
import java.util.List;

/** A resource with a fixed number of units. Each holder takes some of these units. */
abstract sealed class SlotResource extends QueuedResource
        permits NumericResource, SetResource, SequenceResource, TimestampResource {
    /**
     * Maximum size of an element in a reply, in bytes. This limit keeps the whole reply within the 1,023 bytes that
     * FLoM clients read.
     */
    static final int MAX_ELEMENT_LENGTH = 400;

    private final int capacity;
    private int taken;

    SlotResource(ResourceName name, long order, int lifespanMillis, int capacity) {
        super(name, order, lifespanMillis, Demand.UNITS);
        this.capacity = capacity;
    }

    final int capacity() {
        return capacity;
    }

    final int free() {
        return capacity - taken;
    }

    /** Chooses the element or number for a new holder. */
    void allocate(Claim claim, ApplyContext context) {}

    void reclaim(Claim claim, boolean rollback) {}

    @Override
    int offer(ApplyContext context) {
        return free();
    }

    @Override
    int demandOf(Claim claim) {
        return 1;
    }

    @Override
    boolean fits(Claim claim, ApplyContext context) {
        return demandOf(claim) <= offer(context);
    }

    @Override
    final boolean hasRoomFor(Claim claim) {
        return claim.options.element() == null && demandOf(claim) <= free();
    }

    @Override
    List<Claim> blockersOf(Claim claim) {
        int missing = demandOf(claim) - free();
        List<Claim> newest = new ArrayList<>();
        for (Claim holder : super.blockersOf(claim)) {
            if (missing > 0) {
                newest.add(holder);
                missing -= demandOf(holder);
            }
        }
        List<Claim> needed = new ArrayList<>();
        for (Claim holder : newest) {
            missing += demandOf(holder);
            if (missing > 0) {
                needed.add(holder);
                missing -= demandOf(holder);
            }
        }
        return needed;
    }

    @Override
    boolean excludes(Attachment holder, Claim claim) {
        return offerIfOnlyHolder(holder) < demandOf(claim);
    }

    @Override
    final int offerIfOnlyHolder(Attachment holder) {
        return capacity - (int) holder.heldUnits;
    }

    @Override
    final void addUsage(Claim claim, ApplyContext context) {
        restoreHolder(claim);
        allocate(claim, context);
    }

    @Override
    final void removeUsage(Claim claim, boolean rollback) {
        taken -= demandOf(claim);
        updateSessionUsage(claim, -1);
        reclaim(claim, rollback);
    }

    @Override
    final void updateSessionUsage(Claim claim, int sign) {
        claim.attachment.heldUnits += (long) sign * demandOf(claim);
    }

    @Override
    void restoreHolder(Claim claim) {
        taken += demandOf(claim);
        updateSessionUsage(claim, 1);
    }
}
