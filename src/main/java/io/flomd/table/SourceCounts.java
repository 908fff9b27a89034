package io.flomd.table;

import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts things by the {@linkplain SessionInfo#source() source} of their client. Not thread-safe. */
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

    /** Counts another thing, unless its source is null. Returns a text that all things of the source share. */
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
