package io.flomd.table;

import io.flomd.resource.TaskName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Priority inheritance as it works at table level 3: if a session or task holds any lock on a resource, its other
 * requests for that resource go ahead of all waiters, whatever their priority. A cluster uses this rule instead of
 * {@link PriorityRules} until all its nodes are upgraded.
 */
final class Level3Priorities {
    private Level3Priorities() {}

    /**
     * Whether the claim's session or task already holds a lock on this resource that can block others. The client may
     * need the claim to be granted before it can release that lock. Queueing the claim after a high-priority waiter
     * could therefore cause a deadlock.
     */
    static boolean isOfHolder(Claim claim) {
        if (claim.attachment.session.lease == null && canBlock(claim.attachment)) {
            return true;
        }
        int left = claim.task == null ? 0 : LockTable.MAX_DEADLOCK_STEPS;
        for (Claim holder : claim.attachment.resource.holders) {
            if (left-- == 0) {
                return false;
            } else if (holder.task != null
                    && holder.canBlock()
                    && TaskName.isSameOrWithin(String.valueOf(claim.task), holder.task)) {
                return true;
            }
        }
        return false;
    }

    private static boolean canBlock(Attachment attachment) {
        for (Claim holder : attachment.holders) {
            if (holder.canBlock()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Moves the waiting requests of current holders ({@link #isOfHolder}) ahead of a new waiter that has a priority.
     * The caller must grant waiters afterwards.
     */
    static void letHoldersPass(Resource resource, ApplyContext context) {
        Set<Claim> passing = new LinkedHashSet<>();
        Consumer<Claim> addIfBehind = waiter -> {
            if (waiter.attachment.resource == resource && waiter.priority() < Claim.MAX_INHERITED_PRIORITY) {
                passing.add(waiter);
            }
        };
        if (resource.holdingAndWaiting != null) {
            for (Attachment attachment : resource.holdingAndWaiting) {
                if (canBlock(attachment)) {
                    attachment.waiters.forEach(addIfBehind);
                }
            }
        }
        int left = LockTable.MAX_DEADLOCK_STEPS;
        for (Claim holder : resource.holders) {
            if (left-- == 0) {
                break;
            } else if (holder.canBlock()) {
                holder.attachment
                        .session
                        .liveCounts
                        .waitingTasks
                        .of(holder.task)
                        .forEach(addIfBehind);
            }
        }
        if (!passing.isEmpty()) {
            List<Claim> moved = new ArrayList<>(passing);
            moved.sort(Comparator.comparingLong(waiter -> waiter.arrival));
            PriorityRules.move(moved, Claim.MAX_INHERITED_PRIORITY, context);
            // The moved requests now must not be overtaken. A session may therefore be queued after a request that
            // waits for the session's own lock, so schedule the check for that case.
            resource.onNewBarriers();
        }
    }
}
