package io.flomd.table;

import io.flomd.resource.TaskName;
import io.flomd.table.model.AcquireOptions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adjusts the priorities of waiters. Aging keeps low-priority requests from starving, and priority inheritance lets a
 * holder get the further locks that it needs to finish.
 */
final class PriorityRules {
    private PriorityRules() {}

    /**
     * Counts a grant that blocks an earlier waiter of a lower priority. After {@link LockTable#MAX_PRIORITY_GRANTS}
     * such grants, the longest waiter is promoted to the highest priority so that it does not starve.
     */
    static void countGrant(Claim granted, ApplyContext context) {
        Resource resource = granted.attachment.resource;
        Claim longest = null;
        int base = granted.basePriority();
        for (int priority = base + granted.options.priority() - 1; priority >= base; priority--) {
            Claim first = firstBlocked(granted, priority);
            longest = longest == null || (first != null && first.arrival < longest.arrival) ? first : longest;
        }
        if (longest == null || longest.arrival > granted.arrival) {
            return;
        }
        resource.priorityGrants++;
        if (resource.priorityGrants >= LockTable.MAX_PRIORITY_GRANTS) {
            resource.priorityGrants = 0;
            move(List.of(longest), base + AcquireOptions.MAX_PRIORITY, context);
            letHoldersPass(longest, context);
        }
    }

    private static @Nullable Claim firstBlocked(Claim granted, int priority) {
        Resource resource = granted.attachment.resource;
        for (Claim waiter : resource.waitersAfter(Claim.firstOrder(priority) - 1)) {
            if (waiter.priority() < priority) {
                break;
            } else if (resource.blocks(granted, waiter)) {
                return waiter;
            }
        }
        return null;
    }

    /** @param waiters waiters of one resource in order of arrival */
    static void move(List<Claim> waiters, int priority, ApplyContext context) {
        Resource resource = waiters.get(0).attachment.resource;
        waiters.forEach(waiter -> resource.dequeue(waiter, context));
        // Call nextWaiter to bring the resource's lazily updated indexes up to date. They are keyed by each waiter's
        // order, which the next line changes.
        resource.nextWaiter(context);
        waiters.forEach(waiter -> waiter.prioritize(priority));
        resource.enqueue(waiters, context);
    }

    /**
     * Returns the priority of a new claim. If a lock of the same session, task or request blocks a waiter that has a
     * priority, the claim inherits a priority just above that waiter's. This prevents a deadlock, because the client
     * may need the new claim to be granted before it can release the blocking lock.
     */
    static int ofNewClaim(Claim claim, ApplyContext context) {
        if (!context.state.rules.inheritsPriorities()) {
            return Level3Priorities.isOfHolder(claim) ? Claim.MAX_INHERITED_PRIORITY : claim.priority();
        }
        List<Claim> own = ownLocks(claim);
        int left = own.isEmpty() ? 0 : LockTable.MAX_DEADLOCK_STEPS;
        for (Claim waiter : claim.attachment.resource.waitersAfter(Long.MIN_VALUE)) {
            if (left <= 0 || !waiter.hasPriority() || waiter.priority() < claim.priority()) {
                break;
            }
            for (Claim holder : own) {
                if (entitles(holder, waiter)) {
                    return inherited(claim, waiter);
                }
            }
            left -= own.size();
        }
        return claim.priority();
    }

    private static List<Claim> ownLocks(Claim claim) {
        Resource resource = claim.attachment.resource;
        CompoundRequest compound = claim.compound();
        List<Claim> own = new ArrayList<>(compound == null ? List.of() : compound.holders());
        own.removeIf(holder -> holder.attachment.resource != resource);
        if (claim.attachment.session.lease == null) {
            claim.attachment.holders.forEach(own::add);
        }
        String task = claim.task;
        int left = LockTable.MAX_DEADLOCK_STEPS;
        for (Claim holder : resource.holders) {
            if (task == null || left-- == 0) {
                break;
            } else if (holder.task != null && TaskName.isSameOrWithin(task, holder.task)) {
                own.add(holder);
            }
        }
        return own;
    }

    /**
     * Whether this lock entitles the other requests of its holder to go ahead of the waiter. If the lock was itself
     * granted ahead of the waiter, it gives no such right, because a chain of such locks could starve the waiter.
     */
    private static boolean entitles(Claim holder, Claim waiter) {
        return holder.canBlock()
                && holder.attachment.resource.blocks(holder, waiter)
                && (holder.arrival < waiter.arrival || !holder.wasRaised());
    }

    private static int inherited(Claim claim, Claim blocked) {
        return Math.max(
                claim.priority(),
                Math.min(blocked.priority() + 1, claim.basePriority() + Claim.MAX_INHERITED_PRIORITY));
    }

    /**
     * Applies priority inheritance ({@link #ofNewClaim}) to the existing waiters after the given waiter has received a
     * priority. The caller must grant waiters afterwards.
     */
    static void letHoldersPass(Claim blocked, ApplyContext context) {
        Resource resource = blocked.attachment.resource;
        if (!context.state.rules.inheritsPriorities()) {
            Level3Priorities.letHoldersPass(resource, context);
            return;
        }
        NavigableMap<Integer, NavigableMap<Long, Claim>> byPriority = new TreeMap<>();
        for (Claim waiter : waitersOfBlockers(blocked)) {
            int priority = inherited(waiter, blocked);
            if (waiter != blocked && waiter.attachment.resource == resource && priority > waiter.priority()) {
                byPriority.computeIfAbsent(priority, any -> new TreeMap<>()).put(waiter.arrival, waiter);
            }
        }
        byPriority.forEach((priority, waiters) -> move(List.copyOf(waiters.values()), priority, context));
        // Schedule the check for sessions that block themselves. A request that did not inherit a priority may now be
        // queued after a waiter that needs a lock of the request's own session.
        resource.onNewBarriers();
    }

    /**
     * Finds the locks that block the given waiter, and returns the waiting requests that may go ahead of it because of
     * those locks. Such a request belongs to the same session, task or compound request as one of the locks.
     */
    private static List<Claim> waitersOfBlockers(Claim blocked) {
        List<Claim> waiters = new ArrayList<>();
        Set<Attachment> sessions = new LinkedHashSet<>();
        Set<String> tasks = new LinkedHashSet<>();
        int left = LockTable.MAX_DEADLOCK_STEPS;
        for (Claim holder : blocked.attachment.resource.holdersNear(blocked)) {
            if (left-- == 0) {
                break;
            } else if (entitles(holder, blocked)) {
                if (holder.attachment.isHoldingAndWaiting() && sessions.add(holder.attachment)) {
                    holder.attachment.waiters.forEach(waiters::add);
                }
                if (holder.task != null && tasks.add(holder.task)) {
                    waiters.addAll(holder.attachment.session.liveCounts.waitingTasks.of(holder.task));
                }
                // Look for a waiting part of the same compound request only on a hierarchical resource. On other
                // resources, a request cannot have two parts.
                CompoundRequest compound = holder.node == null ? null : holder.compound();
                Claim next = compound == null ? null : compound.waiter();
                if (next != null) {
                    waiters.add(next);
                }
            }
        }
        return waiters;
    }
}
