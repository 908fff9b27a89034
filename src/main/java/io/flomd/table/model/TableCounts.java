package io.flomd.table.model;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Counts of table contents at one moment. Immutable. The table updates its counts with each change, so reading them
 * takes constant time.
 *
 * @param leases number of sessions that are clients' leases
 * @param bytes estimated heap size of all contents ({@link io.flomd.table.MemoryEstimate})
 * @param oldestWaitMicros time of the oldest waiting request, in microseconds since the epoch; {@link Long#MAX_VALUE}
 *     if there is none
 */
public record TableCounts(
        int sessions, int leases, long bytes, long oldestWaitMicros, Map<ResourceType, OfType> byType) {
    public TableCounts {
        Map<ResourceType, OfType> copies = new EnumMap<>(ResourceType.class);
        byType.forEach((type, counts) -> copies.put(type, counts.copy()));
        byType = copies;
    }

    /**
     * The counts for one resource type. Holders and waiters are counted in arrays that are indexed by the code of the
     * lock mode.
     */
    public static final class OfType {
        public int resources;
        public final int[] holders = new int[LockMode.count()];
        public final int[] waiters = new int[LockMode.count()];

        private OfType copy() {
            OfType copy = new OfType();
            copy.resources = resources;
            System.arraycopy(holders, 0, copy.holders, 0, holders.length);
            System.arraycopy(waiters, 0, copy.waiters, 0, waiters.length);
            return copy;
        }
    }

    public int resources(ResourceType type) {
        return of(byType, type).resources;
    }

    /** Returns the number of locks with this type and mode. Locks of types without modes are counted as EX. */
    public int holders(ResourceType type, LockMode mode) {
        return of(byType, type).holders[mode.code()];
    }

    /**
     * Returns the number of waiting requests with this type and mode, including those that wait for a resource to be
     * created. Requests for types without modes are counted as EX.
     */
    public int waiters(ResourceType type, LockMode mode) {
        return of(byType, type).waiters[mode.code()];
    }

    public static OfType of(Map<ResourceType, OfType> byType, ResourceType type) {
        return Objects.requireNonNull(byType.get(type));
    }
}
