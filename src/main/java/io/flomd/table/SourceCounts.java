package io.flomd.table;

import io.flomd.table.model.SessionInfo;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts resources or leases by the {@linkplain SessionInfo#source() source address} of their client. Not thread-safe.
 */
final class SourceCounts {
    private final NavigableMap<String, Integer> counts = new TreeMap<>();

    /** @param max maximum number per source; 0 for no limit */
    boolean isAtLimit(SessionInfo client, long max) {
        String source = max == 0 ? null : client.source();
        return source != null && of(source) >= max;
    }

    int of(String source) {
        return counts.getOrDefault(source, 0);
    }

    /**
     * Increments the count of the source, unless it is null. Returns a shared instance of the string, which saves
     * memory.
     */
    @Nullable
    String add(@Nullable String source) {
        if (source == null) {
            return null;
        }
        counts.merge(source, 1, Integer::sum);
        return counts.floorKey(source);
    }

    void remove(@Nullable String source) {
        if (source != null) {
            counts.computeIfPresent(source, (of, count) -> count == 1 ? null : count - 1);
        }
    }
}
