package io.flomd.table.collection;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map that releases memory when entries are removed. {@link java.util.HashMap} never shrinks its table. Not
 * thread-safe.
 */
public final class ShrinkingMap<K, V> {
    /** A map that never grew beyond this size is not shrunk, because it would probably grow again. */
    private static final int SMALL = 16;

    private final UnaryOperator<Map<K, V>> copy;
    private Map<K, V> map;
    /** Maximum size since the map last shrank. */
    private int maxSize;

    private ShrinkingMap(Map<K, V> empty, UnaryOperator<Map<K, V>> copy) {
        this.map = empty;
        this.copy = copy;
    }

    public ShrinkingMap() {
        this(new HashMap<>(2), HashMap::new);
    }

    /** Creates a map that keeps the order of insertion. */
    public static <K, V> ShrinkingMap<K, V> ordered() {
        return new ShrinkingMap<>(new LinkedHashMap<>(2), LinkedHashMap::new);
    }

    /** Returns the entries. The caller must not modify the returned map. */
    public Map<K, V> all() {
        return map;
    }

    public @Nullable V get(K key) {
        return map.get(key);
    }

    public void put(K key, V value) {
        map.put(key, value);
        maxSize = Math.max(maxSize, map.size());
    }

    public @Nullable V remove(K key) {
        V removed = map.remove(key);
        if (maxSize > SMALL && map.size() < maxSize / 4) {
            map = copy.apply(map);
            maxSize = map.size();
        }
        return removed;
    }

    public boolean isEmpty() {
        return map.isEmpty();
    }
}
