package io.flomd.journal;

/**
 * Reusable storage for one item of the journal. A busy server replaces the whole journal between two garbage
 * collections. If it kept the items themselves, each collection would copy all of them while the clients wait. A slot
 * takes over an item's fields instead, so that the item is garbage at once.
 */
interface Slot<T> {
    void set(T item);

    /** Returns an item that equals the last one that was set. */
    T get();
}
