package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.SessionInfo;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Owns the resources of a table, and keeps their indexes and counts consistent when one is added or removed. */
final class ResourceRegistry {
    private final LiveCounts liveCounts;
    private final MemoryAccount memory;
    private final Map<ResourceName, Resource> byCreation = new LinkedHashMap<>();
    private final NavigableMap<ResourceName, Resource> byName = new TreeMap<>();

    /**
     * Number of resources by the source address that created them. It counts only the resources that were created while
     * {@link io.flomd.table.model.TableLimit#RESOURCES_PER_SOURCE} was enabled.
     */
    private final SourceCounts bySource = new SourceCounts();

    ResourceRegistry(LiveCounts liveCounts, MemoryAccount memory) {
        this.liveCounts = liveCounts;
        this.memory = memory;
    }

    void add(Resource resource) {
        byCreation.put(resource.name, resource);
        byName.put(resource.name, resource);
        liveCounts.countResources(resource.name.type(), 1);
    }

    void remove(Resource resource) {
        byCreation.remove(resource.name);
        byName.remove(resource.name);
        liveCounts.countResources(resource.name.type(), -1);
        bySource.remove(resource.source);
        memory.add(-resource.countedBytes);
    }

    /** Returns the resource, or null. For a path, the caller must pass {@link ResourceName#resource()}. */
    @Nullable
    Resource get(ResourceName name) {
        return byCreation.get(name);
    }

    boolean contains(ResourceName name) {
        return byCreation.containsKey(name);
    }

    int size() {
        return byCreation.size();
    }

    /** Returns a read-only view of all resources, in order of creation. */
    Collection<Resource> all() {
        return Collections.unmodifiableCollection(byCreation.values());
    }

    /** Returns a read-only, sorted view of the resource names. */
    NavigableSet<ResourceName> names() {
        return Collections.unmodifiableNavigableSet(byName.navigableKeySet());
    }

    /** Counts the resource against the limit of the {@linkplain SessionInfo#source() source} that created it. */
    void setSource(Resource resource, @Nullable String source) {
        resource.source = bySource.add(source);
    }

    int countOfSource(String source) {
        return bySource.of(source);
    }

    /**
     * Raises the number of resources that are recorded for a source address to {@code count}, without creating any. A
     * {@link TableExcerpt} uses this to reproduce the counts of the original table.
     */
    void raiseCountOfSource(String source, int count) {
        for (int i = bySource.of(source); i < count; i++) {
            bySource.add(source);
        }
    }

    boolean isSourceAtLimit(SessionInfo client, long max) {
        return bySource.isAtLimit(client, max);
    }
}
