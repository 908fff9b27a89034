package io.flomd.access;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import org.jspecify.annotations.Nullable;

/**
 * An action that a client requests.
 *
 * @param resource null for actions without a resource
 * @param mode the requested lock mode; EX if the resource type has no modes, and null if the action has no resource
 */
public record AccessRequest(
        AccessSubject subject,
        AccessAction action,
        @Nullable ResourceName resource,
        @Nullable LockMode mode) {
    /**
     * @throws IllegalArgumentException if resource and mode are missing for an action that needs them, or present for
     *     one that does not
     */
    public AccessRequest {
        if (action.hasResource() != (resource != null) || action.hasResource() != (mode != null)) {
            throw new IllegalArgumentException(action + " of resource " + resource + " in mode " + mode);
        }
    }
}
