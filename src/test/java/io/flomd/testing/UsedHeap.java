package io.flomd.testing;

import java.lang.management.ManagementFactory;

/** Measures the heap that is used by live objects. */
public final class UsedHeap {
    private static final int MAX_COLLECTIONS = 5;
    /** The measurement stops when two consecutive collections differ by less than this. */
    private static final long SETTLED_BYTES = 20_000;

    private UsedHeap() {}

    /**
     * Returns the lowest heap usage after several garbage collections, in bytes. Taking the lowest value excludes the
     * temporary objects of other threads.
     */
    public static long bytes() {
        long least = afterCollection();
        for (int i = 1; i < MAX_COLLECTIONS; i++) {
            long used = afterCollection();
            if (Math.abs(least - used) < SETTLED_BYTES) {
                return Math.min(least, used);
            }
            least = Math.min(least, used);
        }
        return least;
    }

    private static long afterCollection() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
