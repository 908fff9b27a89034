package io.flomd.table.collection;

/** Operations on a Fenwick tree, which supports updating a slot and computing a prefix sum in logarithmic time. */
public final class PrefixSums {
    private PrefixSums() {}

    /** Converts an array of plain counts, which starts at index 1, into a Fenwick tree in place. */
    public static void toSums(int[] counts) {
        for (int i = 1; i < counts.length; i++) {
            int next = i + (i & -i);
            if (next < counts.length) {
                counts[next] += counts[i];
            }
        }
    }

    public static void toPlainCounts(int[] sums) {
        for (int i = sums.length - 1; i > 0; i--) {
            int next = i + (i & -i);
            if (next < sums.length) {
                sums[next] -= sums[i];
            }
        }
    }

    public static void add(int[] sums, int slot, int count) {
        for (int i = slot + 1; i < sums.length; i += i & -i) {
            sums[i] += count;
        }
    }

    public static int before(int[] sums, int slot) {
        int sum = 0;
        for (int i = slot; i > 0; i -= i & -i) {
            sum += sums[i];
        }
        return sum;
    }
}
