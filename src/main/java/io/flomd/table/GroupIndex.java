package io.flomd.table;

import io.flomd.resource.ResourceName;
import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Indexes waiting requests by requested name, group and arrival. It uses a tree, because resizing a large hash table
 * would pause the lock table.
 */
final class GroupIndex<T> {
    private final NavigableMap<Key, T> members = new TreeMap<>(
            Comparator.comparing(Key::name).thenComparing(Key::group).thenComparingLong(Key::arrival));

    private record Key(ResourceName name, String group, long arrival) {}

    /** Does nothing if the group is null. */
    void add(ResourceName name, @Nullable String group, long arrival, T member) {
        if (group != null) {
            members.put(new Key(name, group, arrival), member);
        }
    }

    void remove(ResourceName name, @Nullable String group, long arrival) {
        if (group != null) {
            members.remove(new Key(name, group, arrival));
        }
    }

    /** Returns the members in order of arrival. */
    Collection<T> of(ResourceName name, String group) {
        return members.subMap(new Key(name, group, 0), new Key(name, group, Long.MAX_VALUE))
                .values();
    }
}
