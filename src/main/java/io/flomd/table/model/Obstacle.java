package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a request cannot be granted yet.
 *
 * @param resource requested name that is not free
 * @param holder first lock that blocks the request. Null if only earlier waiters block the request, or if the limited
 *     search did not find the lock
 * @param client client of that lock, without the lock's reason; null if there is no holder
 * @param position position of the request in the queue, where 1 is next; 0 if it is unknown or does not wait
 */
public record Obstacle(
        ResourceName resource,
        LockView.@Nullable Holder holder,
        @Nullable SessionInfo client,
        int position) {

    /**
     * Returns the name of the holder and the reason for its lock, as shown to other clients, or an empty string if
     * there is no holder.
     */
    public String describeHolder() {
        return holder == null || client == null
                ? ""
                : client.withReason(holder.options().reason()).displayName();
    }
}
