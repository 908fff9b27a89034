package io.flomd.raft;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clock differences between this node and the other members.
 *
 * @param members number of all members
 * @param differences microseconds by which each member that answered is ahead of this node, by member id
 */
record ClockComparison(int members, Map<String, Long> differences) {
    static final ClockComparison NONE = new ClockComparison(Integer.MAX_VALUE, Map.of());

    ClockComparison {
        differences = Map.copyOf(differences);
    }

    enum Decision {
        LEAD,
        /** More answers may show that the clock of this node is wrong. */
        WAIT,
        TRANSFER_LEADERSHIP
    }

    /** @param isComplete whether no more members will answer */
    Decision decide(Duration tolerance, boolean isComplete) {
        if (agreesWithMajority(tolerance)
                || (isComplete && successors(tolerance).isEmpty())) {
            return Decision.LEAD;
        }
        return isComplete ? Decision.TRANSFER_LEADERSHIP : Decision.WAIT;
    }

    /**
     * Returns the members that should lead instead of this node, best first. If no majority decides who is right, those
     * with an earlier time should: the time of the lock table never goes back, so only a clock that is ahead does
     * lasting harm.
     */
    List<String> successors(Duration tolerance) {
        if (isOutlier(0, tolerance)) {
            return closestToMedian();
        }
        return differences.entrySet().stream()
                .filter(other -> other.getValue() < -micros(tolerance) && !isOutlier(other.getValue(), tolerance))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether this node is close to the median of all members, whatever the missing answers say. */
    boolean agreesWithMajority(Duration tolerance) {
        long close = differences.values().stream()
                .filter(difference -> Math.abs(difference) <= micros(tolerance))
                .count();
        return 1 + close > members / 2;
    }

    /** Whether a majority of all members proves the clock of this member wrong. */
    private boolean isOutlier(long ofMember, Duration tolerance) {
        long ahead =
                sorted().filter(time -> time - ofMember > micros(tolerance)).count();
        long behind =
                sorted().filter(time -> ofMember - time > micros(tolerance)).count();
        return Math.max(ahead, behind) > members / 2;
    }

    /**
     * Returns why a member must not lead, or null if it may.
     *
     * @param ofMember microseconds by which the member is ahead of this node
     */
    @Nullable
    String problem(String name, long ofMember, Duration tolerance) {
        if (!isOutlier(ofMember, tolerance)) {
            return null;
        }
        long differenceMicros = ofMember - medianMicros();
        return name + " does not lead: its time is " + Math.round(Math.abs(differenceMicros) / 1e3) / 1e3 + " s "
                + (differenceMicros > 0 ? "ahead of" : "behind") + " the median of the members, and allowed are "
                + tolerance.toMillis() / 1e3 + " s (flom.cluster.max-clock-difference). Set the clock of its host, and"
                + " restart it";
    }

    /** Microseconds by which this node is ahead of the median. */
    long aheadMicros() {
        return -medianMicros();
    }

    /** Returns the ids of the other members, closest to the median first. */
    List<String> closestToMedian() {
        long median = medianMicros();
        return differences.entrySet().stream()
                .sorted(Comparator.comparingLong(other -> Math.abs(other.getValue() - median)))
                .map(Map.Entry::getKey)
                .toList();
    }

    private long medianMicros() {
        return sorted().skip(differences.size() / 2).findFirst().orElse(0L);
    }

    private Stream<Long> sorted() {
        return Stream.concat(Stream.of(0L), differences.values().stream()).sorted();
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }
}
