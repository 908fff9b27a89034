package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A resource with a single wait queue (all types but hierarchical ones). */
abstract sealed class QueuedResource extends Resource permits SimpleResource, SlotResource {
    private final Demand demand;
    private @Nullable WaitQueue queue;

    QueuedResource(ResourceName name, long order, int lifespanMillis, Demand demand) {
        super(name, order, lifespanMillis);
        this.demand = demand;
    }

    /** Returns what the resource can grant now: a bit set of lock modes or a number of units (see {@link Demand}). */
    abstract int offer(ApplyContext context);

    /** Returns what the claim needs: the bit of its lock mode or a number of units (see {@link Demand}). */
    abstract int demandOf(Claim claim);

    /** Whether the queue has a barrier that must be granted before a claim with the given order. */
    final boolean hasBarrierBefore(long order, ApplyContext context) {
        return queue != null && queue.hasBarrierBefore(order, context);
    }

    @Override
    boolean hasPriorityWaiter() {
        Claim first = queue == null ? null : queue.first();
        return first != null && first.hasPriority();
    }

    abstract boolean fits(Claim claim, ApplyContext context);

    @Override
    final boolean isGrantable(Claim claim, ApplyContext context) {
        return fits(claim, context) && !hasBarrierBefore(claim.order, context);
    }

    /** Returns the modes or units that could be granted if the given session were the only one that holds locks. */
    abstract int offerIfOnlyHolder(Attachment holder);

    @Override
    final boolean isBehindBarrierForOwnLock(Claim claim, ApplyContext context) {
        Claim first = queue == null ? null : queue.firstBarrier(context, offerIfOnlyHolder(claim.attachment));
        return first != null && first.order < claim.order;
    }

    @Override
    final void addSelfBlocked(Iterable<Attachment> sessions, ApplyContext context, List<Claim> selfBlocked) {
        WaitQueue waiting = queue;
        if (waiting == null || !waiting.hasBarrier(context)) {
            return;
        }
        for (Attachment attachment : sessions) {
            context.steps++;
            Claim first = waiting.firstBarrier(context, offerIfOnlyHolder(attachment));
            if (first != null) {
                for (Claim waiter : attachment.waiters) {
                    context.steps++;
                    if (waiter.order > first.order) {
                        selfBlocked.add(waiter);
                    }
                }
            }
        }
    }

    @Override
    final Iterable<Claim> holdersAround(Claim waiter, boolean withEarlierWaiters) {
        return holders;
    }

    @Override
    final Iterable<Claim> waitersBefore(Claim waiter, ApplyContext context) {
        Claim last = queue == null ? null : queue.lastBarrier(context, waiter.order);
        return last == null ? List.of() : List.of(last);
    }

    @Override
    int waiterCount() {
        return queue == null ? 0 : queue.size();
    }

    @Override
    void enqueue(List<Claim> claims, ApplyContext context) {
        if (queue == null) {
            queue = new WaitQueue(demand);
        }
        queue.add(claims, this::demandOf);
    }

    @Override
    void dequeue(Claim claim, ApplyContext context) {
        if (queue == null) {
            throw new IllegalStateException("no request waits for " + name);
        }
        queue.remove(claim);
        if (queue.isEmpty()) {
            queue = null;
        }
    }

    @Override
    final void countOvertaking(Claim claim, ApplyContext context) {
        WaitQueue waiting = queue;
        if (waiting != null) {
            boolean isNew = !waiting.hasBarrier(context);
            waiting.overtake(claim.order);
            // Report new barriers (waiters that must not be overtaken) only if the queue had none before. Once the
            // queue has a barrier, no request can overtake, so no further waiter can become one.
            if (isNew && waiting.hasBarrier(context)) {
                onNewBarriers();
            }
        }
    }

    @Override
    @Nullable
    Claim nextWaiter(ApplyContext context) {
        WaitQueue waiting = queue;
        if (waiting == null) {
            return null;
        }
        Claim next = waiting.firstFit(offer(context));
        return next == waiting.first() || !waiting.hasBarrier(context) ? next : null;
    }

    @Override
    int overtakesOf(Claim waiter) {
        return queue == null ? 0 : queue.overtakesOf(waiter);
    }

    @Override
    Iterable<Claim> waitersAfter(long order) {
        return queue == null ? List.of() : queue.after(order);
    }

    @Override
    void restoreOvertakes(Claim claim, int overtakes, ApplyContext context) {
        if (queue != null) {
            queue.restoreOvertakesOfLast(overtakes);
        }
    }
}
