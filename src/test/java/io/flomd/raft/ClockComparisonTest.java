package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which members may be the leader, depending on their clocks. */
class ClockComparisonTest {
    private static final long SECOND = 1_000_000;
    private static final long DAY = 86_400 * SECOND;
    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    private static String problem(ClockComparison comparison) {
        return comparison.problem("this node", 0, TOLERANCE);
    }

    @Test
    void nodeMayLeadOnlyIfItsClockAgreesWithMajority() {
        for (int sign : new int[] {1, -1}) {
            long limit = sign * 10 * SECOND;
            ClockComparison close = new ClockComparison(3, Map.of("n2", limit, "n3", limit));
            assertThat(close.agreesWithMajority(TOLERANCE)).isTrue();
            assertThat(problem(close)).isNull();
            ClockComparison far = new ClockComparison(3, Map.of("n2", limit + sign, "n3", limit + sign));
            assertThat(far.agreesWithMajority(TOLERANCE)).isFalse();
            assertThat(problem(far)).contains("10.0 s " + (sign > 0 ? "behind" : "ahead of") + " the median");
        }
    }

    @Test
    void excludesOnlyTheNodeWithWrongClockFromLeadership() {
        ClockComparison ofOneThatIsRight = new ClockComparison(3, Map.of("n2", 3L, "n3", DAY));
        assertThat(ofOneThatIsRight.agreesWithMajority(TOLERANCE)).isTrue();
        assertThat(ofOneThatIsRight.aheadMicros()).isEqualTo(-3);
        assertThat(ofOneThatIsRight.problem("n3", DAY, TOLERANCE))
                .startsWith("n3 cannot be the leader: its clock is 86400.0 s ahead");
        assertThat(ofOneThatIsRight.problem("n2", 3, TOLERANCE)).isNull();
    }

    /**
     * With only two clocks, no majority can decide which one is right. The earlier clock is preferred, because only a
     * clock that is ahead does lasting harm.
     */
    @Test
    void prefersNodeWithEarlierClockAsLeaderWhenTwoClocksDisagree() {
        ClockComparison earlier = new ClockComparison(3, Map.of("n2", DAY));
        assertThat(earlier.decide(TOLERANCE, true)).isEqualTo(ClockComparison.Decision.LEAD);
        assertThat(problem(earlier)).isNull();

        ClockComparison later = new ClockComparison(3, Map.of("n1", -DAY));
        assertThat(later.decide(TOLERANCE, true)).isEqualTo(ClockComparison.Decision.TRANSFER_LEADERSHIP);
        assertThat(later.successors(TOLERANCE)).containsExactly("n1");
    }

    /** If the member whose clock is far behind became the leader, it would just transfer the leadership back. */
    @Test
    void doesNotTransferLeadershipToMemberWhoseClockIsFarBehind() {
        ClockComparison comparison = new ClockComparison(5, Map.of("n2", -DAY, "n3", 0L, "n4", DAY));
        assertThat(comparison.decide(TOLERANCE, true)).isEqualTo(ClockComparison.Decision.LEAD);
    }

    @Test
    void nodeWithMedianClockLeadsWhenAllClocksDiffer() {
        ClockComparison first = new ClockComparison(3, Map.of("n2", 60 * SECOND, "n3", 20 * SECOND));
        assertThat(problem(first)).isNotNull();
        assertThat(first.closestToMedian()).containsExactly("n3", "n2");
        assertThat(problem(new ClockComparison(3, Map.of("n1", -20 * SECOND, "n2", 40 * SECOND))))
                .isNull();
    }

    @Test
    void singleNodeClusterTrustsItsOwnClock() {
        assertThat(new ClockComparison(1, Map.of()).agreesWithMajority(TOLERANCE))
                .isTrue();
        assertThat(ClockComparison.NONE.agreesWithMajority(TOLERANCE)).isFalse();
        assertThat(problem(ClockComparison.NONE)).isNull();
    }
}
