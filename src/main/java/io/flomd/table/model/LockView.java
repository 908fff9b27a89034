package io.flomd.table.model;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contents of a table at one moment, sorted by resource name. Immutable.
 *
 * @param atMicros time of the table, in microseconds since the epoch
 * @param awaitingCreation requests that wait until another client creates the resource
 */
public record LockView(long atMicros, List<Resource> resources, List<Waiter> awaitingCreation) {
    /**
     * A resource.
     *
     * @param name name of the resource. For a hierarchical resource, this is the first level of the path, for example
     *     {@code /a}
     * @param lifespanMillis how long the resource is kept while nobody uses it, as its creator requested
     */
    public record Resource(
            ResourceName name, ResourceType type, int lifespanMillis, List<Holder> holders, List<Waiter> waiters) {}

    /**
     * A granted request.
     *
     * @param name requested name or path
     * @param sinceMicros time of the grant, in microseconds since the epoch
     */
    public record Holder(
            SessionId session,
            long request,
            ResourceName name,
            LockMode mode,
            int quantity,
            @Nullable String element,
            long token,
            long sinceMicros,
            AcquireOptions options) {}

    /**
     * A waiting request.
     *
     * @param sinceMicros time of the request, in microseconds since the epoch
     */
    public record Waiter(
            SessionId session,
            long request,
            ResourceName name,
            LockMode mode,
            int quantity,
            long sinceMicros,
            AcquireOptions options) {}
}
