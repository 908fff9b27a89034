package io.flomd.testing;

import java.lang.management.ManagementFactory;

/** How much memory is taken by what is still in use. */
public final class UsedHeap {
    private static final int MAX_COLLECTIONS = 5;
    /** Difference between two collections below which another one is not worth its time. */
    private static final long SETTLED_BYTES = 20_000;

    private UsedHeap() {}

    /**
     * The least that several collections in a row leave, in bytes: what other threads leave behind for a moment is not
     * in it.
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
