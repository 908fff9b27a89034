package io.flomd.table.model;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import org.jspecify.annotations.Nullable;

/**
 * Lock that a request of a lease holds or waits for.
 *
 * @param mode lock mode; EX for types without modes
 * @param quantity units of a numeric resource, else 0
 * @param element element, value or time that the holder received, else null
 * @param token fencing token; 0 while the request waits
 * @param sinceMicros time of the grant, or of the request if it waits, in microseconds since the epoch
 */
public record LeasedLock(
        ResourceName name,
        LockMode mode,
        int quantity,
        @Nullable String element,
        long token,
        long sinceMicros,
        AcquireOptions options) {}
