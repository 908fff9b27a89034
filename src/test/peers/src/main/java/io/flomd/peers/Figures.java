package io.flomd.peers;

import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The results of threads that acquired locks concurrently.
 *
 * @param median the median latency of all locks, in microseconds
 * @param p99 the 99th percentile of the latency, in microseconds
 * @param perSecond locks acquired and released per second
 * @param share a measure of fairness: the lowest lock count of any thread divided by the highest
 */
record Figures(double median, double p99, double perSecond, double share) {
    /** @param times the lock latencies of each thread, in nanoseconds */
    static Figures of(List<long[]> times, double seconds) {
        long[] all = times.stream().flatMapToLong(LongStream::of).sorted().toArray();
        List<Integer> counts = times.stream()
                .map(one -> one.length)
                .sorted(Comparator.naturalOrder())
                .toList();
        return new Figures(
                all[all.length / 2] / 1e3,
                all[(int) (all.length * 0.99)] / 1e3,
                all.length / seconds,
                (double) counts.get(0) / counts.get(counts.size() - 1));
    }

    /**
     * Combines the results of two processes by adding their throughput and taking the worse value of every other
     * figure.
     */
    Figures and(Figures other) {
        return new Figures(
                Math.max(median, other.median),
                Math.max(p99, other.p99),
                perSecond + other.perSecond,
                Math.min(share, other.share));
    }

    /** Formats the figures as one line that {@link #parse} can read. */
    String line() {
        return median + " " + p99 + " " + perSecond + " " + share;
    }

    static Figures parse(String line) {
        double[] values =
                Stream.of(line.split(" ")).mapToDouble(Double::parseDouble).toArray();
        return new Figures(values[0], values[1], values[2], values[3]);
    }
}
