package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Obstacle;
import io.flomd.table.model.RequestPart;
import io.flomd.table.model.SessionId;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Obstacle} of a request, without changing the table. */
record Obstacles(LockTable table, Predicate<SessionId> isOwn) {
    /** Maximum number of waiters that are checked to find the position of a request. */
    private static final int MAX_POSITION = 64;

    /** Implements {@link LockTable#obstacle}. */
    @Nullable
    Obstacle of(AcquireRequest request) {
        Obstacle first = null;
        for (RequestPart part : request.parts()) {
            Claim parent = table.families.parentOf(part);
            CompoundRequest.Part filed = new CompoundRequest.Part(part, parent);
            Obstacle obstacle = of(part.resource(), filed.request(request, null));
            if (obstacle != null && obstacle.position() > 0) {
                return obstacle;
            }
            first = first == null ? obstacle : first;
        }
        return first;
    }

    private @Nullable Obstacle of(ResourceName shown, AcquireRequest request) {
        Resource resource = table.resources.get(request.resource().resource());
        if (resource == null) {
            return null;
        }
        Claim probe = table.acquireHandler.probe(resource, request);
        Claim holder = resource.hasRoomFor(probe) ? null : firstBlocker(resource, probe);
        int position = position(resource, probe.name);
        if (holder == null) {
            return position == 0 ? null : new Obstacle(shown, null, null, position);
        }
        return new Obstacle(shown, holder.view(), holder.owner(), position);
    }

    private @Nullable Claim firstBlocker(Resource resource, Claim probe) {
        int left = LockTable.MAX_DEADLOCK_STEPS;
        for (Claim holder : resource.holders) {
            if (left-- == 0) {
                break;
            } else if (holder.canBlock()
                    && resource.blocks(holder, probe)
                    && !(holder.isProvisional() && isOwn.test(holder.session()))) {
                return holder;
            }
        }
        return null;
    }

    /**
     * Returns the position of the client's request in the queue, or 0 if it is not found. Only waiters for the same
     * name, an ancestor or a descendant are counted.
     */
    private int position(Resource resource, ResourceName name) {
        int position = 0;
        int left = MAX_POSITION;
        for (Claim waiter : resource.waitersAfter(Long.MIN_VALUE)) {
            if (left-- == 0) {
                break;
            } else if (waiter.name.isSameOrBelow(name) || name.isSameOrBelow(waiter.name)) {
                position++;
                if (waiter.name.equals(name) && isOwn.test(waiter.session())) {
                    return position;
                }
            }
        }
        return 0;
    }
}
