package io.flomd.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Compares the throughput of two implementations of one operation. Their rounds alternate, so that background load
 * affects both equally.
 */
final class SideBySide {
    private static final long ROUND_NANOS = 400_000_000;
    private static final int WARM_UP_ROUNDS = 8;

    private SideBySide() {}

    /** An operation that is repeated during a round. */
    interface Work {
        void run() throws Exception;
    }

    /**
     * Prints the throughput of both implementations, and prints and returns the ratio of their medians.
     *
     * @param perRun the number of operations in one call of {@link Work#run}
     */
    static double compare(String what, int rounds, int perRun, Work before, Work after) throws Exception {
        for (int i = 0; i < WARM_UP_ROUNDS; i++) {
            perSecond(before, perRun);
            perSecond(after, perRun);
        }
        List<Double> old = new ArrayList<>();
        List<Double> now = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            // Alternate which implementation runs first.
            if (i % 2 == 0) {
                old.add(perSecond(before, perRun));
                now.add(perSecond(after, perRun));
            } else {
                now.add(perSecond(after, perRun));
                old.add(perSecond(before, perRun));
            }
        }
        System.out.printf(
                "%-30s old %8.0f/s  new %8.0f/s  ratio of medians %.3f%n",
                what, median(old), median(now), median(now) / median(old));
        return median(now) / median(old);
    }

    private static double perSecond(Work work, int perRun) throws Exception {
        long start = System.nanoTime();
        long runs = 0;
        while (System.nanoTime() - start < ROUND_NANOS) {
            work.run();
            runs++;
        }
        return runs * perRun * 1e9 / (System.nanoTime() - start);
    }

    private static double median(List<Double> values) {
        return median(values, value -> value);
    }

    /**
     * Returns the median of one figure across the rounds. For an even number of rounds, it is the upper middle value.
     */
    static <T> double median(List<T> rounds, ToDoubleFunction<T> figure) {
        double[] values = rounds.stream().mapToDouble(figure).sorted().toArray();
        return values[values.length / 2];
    }
}
