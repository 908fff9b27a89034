package io.flomd.client;

import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds values by lock name, including those of the paths above and below it. Not thread-safe.
 *
 * <p><b>Internal:</b> public only for the Spring Boot starter.
 */
public final class NameIndex<V> {
    private final NavigableMap<String, Set<V>> values = new TreeMap<>();

    public void add(ResourceName name, V value) {
        values.computeIfAbsent(name.bytesAsText(), key -> new LinkedHashSet<>(2))
                .add(value);
    }

    public void remove(ResourceName name, V value) {
        Set<V> ofName = values.get(name.bytesAsText());
        if (ofName != null && ofName.remove(value) && ofName.isEmpty()) {
            values.remove(name.bytesAsText());
        }
    }

    /** Returns the values of the name's ancestors, of the name itself and of its descendants, in this order. */
    public Set<V> overlapping(ResourceName name) {
        String key = name.bytesAsText();
        if (name.type() != ResourceType.HIERARCHICAL) {
            return new LinkedHashSet<>(values.getOrDefault(key, Set.of()));
        }
        Set<V> found = new LinkedHashSet<>();
        String prefix = key + '/';
        for (int slash = prefix.indexOf('/', 1); slash > 0; slash = prefix.indexOf('/', slash + 1)) {
            found.addAll(values.getOrDefault(key.substring(0, slash), Set.of()));
        }
        values.subMap(prefix, prefix + Character.MAX_VALUE).values().forEach(found::addAll);
        return found;
    }
}
