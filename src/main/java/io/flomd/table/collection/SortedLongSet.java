package io.flomd.table.collection;

import java.util.Arrays;

/** A set of longs in a sorted array, which uses 8 to 16 bytes per value. Adding a value takes linear time. */
public final class SortedLongSet {
    private long[] sorted = new long[4];
    private int size;

    public int size() {
        return size;
    }

    public boolean contains(long number) {
        return Arrays.binarySearch(sorted, 0, size, number) >= 0;
    }

    public void add(long number) {
        int found = Arrays.binarySearch(sorted, 0, size, number);
        if (found >= 0) {
            return;
        }
        int at = -found - 1;
        if (size == sorted.length) {
            sorted = Arrays.copyOf(sorted, 2 * size);
        }
        System.arraycopy(sorted, at, sorted, at + 1, size - at);
        sorted[at] = number;
        size++;
    }

    public long get(int index) {
        return sorted[index];
    }
}
