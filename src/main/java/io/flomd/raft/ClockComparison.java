package io.flomd.raft;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing this node's clock with the clocks of the other members. Its methods use that result to decide
 * whether a node may be the leader. Immutable.
 *
 * @param members the number of members, including this node and those that did not respond
 * @param differences for each member id that responded, the microseconds by which its clock is ahead of this node's
 */
record ClockComparison(int members, Map<String, Long> differences) {
    static final ClockComparison NONE = new ClockComparison(Integer.MAX_VALUE, Map.of());

    ClockComparison {
        differences = Map.copyOf(differences);
    }

    /** What a node that has won an election does next. */
    enum Decision {
        LEAD,
        /** Wait for more responses, which may still show that this node's clock is wrong. */
        WAIT,
        TRANSFER_LEADERSHIP
    }

    /**
     * Decides whether this node should act as the leader.
     *
     * @param isComplete whether all members have responded or timed out
     */
    Decision decide(Duration tolerance, boolean isComplete) {
        if (agreesWithMajority(tolerance)
                || (isComplete && successors(tolerance).isEmpty())) {
            return Decision.LEAD;
        }
        return isComplete ? Decision.TRANSFER_LEADERSHIP : Decision.WAIT;
    }

    /**
     * Returns the members that should be the leader instead of this node, best candidate first. If no majority agrees
     * on the time, members whose clock is behind are preferred. The lock table's time never moves backwards, so only a
     * clock that is ahead does lasting harm.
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

    /**
     * Whether the clocks of a majority of all members, including this node, differ from this node's clock by no more
     * than the tolerance.
     */
    boolean agreesWithMajority(Duration tolerance) {
        long close = differences.values().stream()
                .filter(difference -> Math.abs(difference) <= micros(tolerance))
                .count();
        return 1 + close > members / 2;
    }

    /**
     * Whether a member's clock is an outlier. That is the case if a majority of all clocks are ahead of it by more than
     * the tolerance, or if a majority are behind it by more than the tolerance.
     *
     * @param ofMember the microseconds by which that member is ahead of this node
     */
    private boolean isOutlier(long ofMember, Duration tolerance) {
        long ahead =
                sorted().filter(time -> time - ofMember > micros(tolerance)).count();
        long behind =
                sorted().filter(time -> ofMember - time > micros(tolerance)).count();
        return Math.max(ahead, behind) > members / 2;
    }

    /**
     * Returns why a member's clock disqualifies it as the leader, or null if it does not.
     *
     * @param ofMember microseconds by which the member is ahead of this node
     */
    @Nullable
    String problem(String name, long ofMember, Duration tolerance) {
        if (!isOutlier(ofMember, tolerance)) {
            return null;
        }
        long differenceMicros = ofMember - medianMicros();
        return name + " cannot be the leader: its clock is " + Math.round(Math.abs(differenceMicros) / 1e3) / 1e3
                + " s "
                + (differenceMicros > 0 ? "ahead of" : "behind") + " the median of the members, and the limit is "
                + tolerance.toMillis() / 1e3 + " s (flom.cluster.max-clock-difference). Correct its host's clock and"
                + " restart the node";
    }

    /** Returns the microseconds by which this node's clock is ahead of the median of all clocks. */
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
