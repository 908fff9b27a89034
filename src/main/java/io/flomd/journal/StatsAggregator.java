package io.flomd.journal;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.TableCounts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes statistics of the last second, and of the last hour in steps. Not thread-safe. */
final class StatsAggregator {
    static final Duration STEP = Duration.ofSeconds(5);
    static final int STEPS = 720;
    private static final double SECOND_MICROS = 1_000_000;

    private final Deque<LockStats> steps = new ArrayDeque<>();
    private Period second;
    private Period step;
    private @Nullable LockStats latest;

    private static final class Period {
        final long beginMicros;
        final WaitTimeHistogram waits = new WaitTimeHistogram();
        long grants;
        long releases;

        Period(long beginMicros) {
            this.beginMicros = beginMicros;
        }

        LockStats end(long nowMicros, TableCounts counts) {
            double seconds = Math.max(1, nowMicros - beginMicros) / SECOND_MICROS;
            long holders = 0;
            long waiters = 0;
            for (ResourceType type : ResourceType.values()) {
                for (LockMode mode : LockMode.values()) {
                    holders += counts.holders(type, mode);
                    waiters += counts.waiters(type, mode);
                }
            }
            return new LockStats(
                    nowMicros,
                    grants / seconds,
                    releases / seconds,
                    waiters,
                    holders,
                    counts.sessions(),
                    waits.quantileMillis(0.5),
                    waits.quantileMillis(0.99));
        }
    }

    StatsAggregator(long beginMicros) {
        second = new Period(beginMicros);
        step = new Period(beginMicros);
    }

    /** @param waitedMicros time that the request has waited; negative if it was granted at once */
    void granted(long waitedMicros) {
        second.grants++;
        step.grants++;
        if (waitedMicros >= 0) {
            second.waits.add(waitedMicros);
            step.waits.add(waitedMicros);
        }
    }

    void released() {
        second.releases++;
        step.releases++;
    }

    boolean isDue(long nowMicros) {
        return nowMicros - second.beginMicros >= SECOND_MICROS;
    }

    /**
     * Finishes the statistics of the current second and starts a new second. If the current step of the hourly
     * statistics is complete, finishes that step too.
     */
    void end(long nowMicros, TableCounts counts) {
        latest = second.end(nowMicros, counts);
        second = new Period(nowMicros);
        if (nowMicros - step.beginMicros >= STEP.toMillis() * 1000) {
            steps.addLast(step.end(nowMicros, counts));
            step = new Period(nowMicros);
            if (steps.size() > STEPS) {
                steps.removeFirst();
            }
        }
    }

    /** Returns the statistics of the last second, or null during the first second. */
    @Nullable
    LockStats latest() {
        return latest;
    }

    /** Returns the statistics of the last hour, with one entry for each five-second step, oldest first. */
    List<LockStats> lastHour() {
        return List.copyOf(steps);
    }

    /**
     * Histogram of wait times. Each power of 2 has four buckets, so a quantile is at most 25% too high. Not
     * thread-safe.
     */
    static final class WaitTimeHistogram {
        private static final int PARTS = 4;
        private static final int PARTS_BITS = 2;

        private final int[] counts = new int[Long.SIZE * PARTS];
        private long total;

        void add(long micros) {
            counts[bucket(Math.max(0, micros))]++;
            total++;
        }

        /**
         * Returns the given quantile of the wait times in milliseconds, for example the median for 0.5. Returns NaN if
         * no waits were recorded.
         */
        double quantileMillis(double fraction) {
            if (total == 0) {
                return Double.NaN;
            }
            long wanted = (long) Math.ceil(total * fraction);
            long seen = 0;
            int bucket = -1;
            while (seen < wanted) {
                bucket++;
                seen += counts[bucket];
            }
            return endMicros(bucket) / 1000.0;
        }

        private static int bucket(long micros) {
            if (micros < PARTS) {
                return (int) micros;
            }
            int power = Long.SIZE - 1 - Long.numberOfLeadingZeros(micros);
            return (power - 1) * PARTS + (int) ((micros >>> (power - PARTS_BITS)) & (PARTS - 1));
        }

        private static long endMicros(int bucket) {
            if (bucket < PARTS) {
                return bucket;
            }
            int power = bucket / PARTS + 1;
            return ((long) (PARTS + bucket % PARTS + 1) << (power - PARTS_BITS)) - 1;
        }
    }
}
