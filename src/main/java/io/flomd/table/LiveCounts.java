package io.flomd.table;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.TableCounts;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Counters and indexes over all holders and waiters of a table, which are updated with every change. Not thread-safe.
 */
final class LiveCounts {
    private final Map<ResourceType, TableCounts.OfType> byType = new EnumMap<>(ResourceType.class);
    /** Number of waiting requests by the time at which they were made. */
    private final TreeMap<Long, Integer> waitingSince = new TreeMap<>();

    /** Waiting single-lock requests that belong to a group. Parts of compound requests are not included. */
    final GroupIndex<Claim> groupWaiters = new GroupIndex<>();

    final WaitingTasks waitingTasks = new WaitingTasks();

    LiveCounts() {
        for (ResourceType type : ResourceType.values()) {
            byType.put(type, new TableCounts.OfType());
        }
    }

    void countResources(ResourceType type, int change) {
        of(type).resources += change;
    }

    void countHolder(Claim claim, int change) {
        of(claim.name.type()).holders[claim.mode.code()] += change;
    }

    void addWaiter(ResourceType type, LockMode mode, long sinceMicros) {
        of(type).waiters[mode.code()]++;
        waitingSince.merge(sinceMicros, 1, Integer::sum);
    }

    void removeWaiter(ResourceType type, LockMode mode, long sinceMicros) {
        of(type).waiters[mode.code()]--;
        waitingSince.computeIfPresent(sinceMicros, (since, count) -> count == 1 ? null : count - 1);
    }

    TableCounts counts(int sessions, int leases, long bytes) {
        long oldest = waitingSince.isEmpty() ? Long.MAX_VALUE : waitingSince.firstKey();
        return new TableCounts(sessions, leases, bytes, oldest, byType);
    }

    private TableCounts.OfType of(ResourceType type) {
        return TableCounts.of(byType, type);
    }
}
