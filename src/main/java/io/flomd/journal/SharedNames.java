package io.flomd.journal;

import io.flomd.resource.ResourceName;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets the {@link Slot}s share one instance of a frequent name, of which each command has a new copy. Not thread-safe.
 */
final class SharedNames {
    private static final int CAPACITY = 1_024;

    private final Map<ResourceName, ResourceName> names = new HashMap<>();

    ResourceName of(ResourceName name) {
        if (names.size() == CAPACITY) {
            names.clear();
        }
        ResourceName known = names.putIfAbsent(name, name);
        return known == null ? name : known;
    }
}
