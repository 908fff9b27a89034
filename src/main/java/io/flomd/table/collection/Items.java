package io.flomd.table.collection;

import java.util.function.Predicate;

/** Searches collections in their iteration order. The table uses no streams, because they can run in parallel. */
public final class Items {
    private Items() {}

    public static <T> boolean any(Iterable<T> items, Predicate<T> test) {
        for (T item : items) {
            if (test.test(item)) {
                return true;
            }
        }
        return false;
    }
}
