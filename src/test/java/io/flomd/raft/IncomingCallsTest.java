package io.flomd.raft;

import static io.flomd.raft.LeaderProgress.SAMPLE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IncomingCallsTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");
    private static final List<String> BOTH = THREE.subList(1, 3);
    private static final List<String> FOUR = FIVE.subList(1, 5);

    private final IncomingCalls calls = new IncomingCalls();

    @BeforeEach
    void meetMembers() {
        FOUR.forEach(calls::onAnswer);
    }

    /** Samples n1 for 20 minutes, and returns the seconds at which it resigns. Every second call is lost. */
    private List<Long> resignations(List<String> voters, List<String> followers, String... callers) {
        List<Long> seconds = new ArrayList<>();
        for (long millis = SAMPLE_MILLIS; millis <= 1_200_000; millis += SAMPLE_MILLIS) {
            if (calls.check(voters, followers)) {
                seconds.add(millis / 1_000);
            }
            if (millis % (2 * MemberWatch.INTERVAL.toMillis()) == 0) {
                List.of(callers).forEach(calls::onCall);
            }
        }
        return seconds;
    }

    @Test
    void resignsLessAndLessOftenUntilItIsCalledAgain() {
        assertThat(resignations(THREE, BOTH)).containsExactly(6L, 18L, 42L, 90L, 186L, 378L, 762L, 1_146L);
        BOTH.forEach(calls::onCall);
        assertThat(resignations(THREE, BOTH)).startsWith(6L);
    }

    @Test
    void staysWhenOnlyOneFollowerCannotCall() {
        assertThat(resignations(THREE, BOTH, "n2")).isEmpty();
    }

    @Test
    void staysWhenTheOthersHaveNoMajorityWithoutIt() {
        assertThat(resignations(THREE, List.of("n2"))).isEmpty();
        assertThat(resignations(List.of("n1", "n2"), List.of("n2"))).isEmpty();
        assertThat(resignations(List.of("n1"), List.of())).isEmpty();
    }

    @Test
    void needsThreeSilentFollowersAmongFiveVoters() {
        assertThat(resignations(FIVE, FOUR, "n2", "n3")).isEmpty();
        assertThat(resignations(FIVE, FOUR, "n2")).startsWith(6L);
    }

    @Test
    void ignoresSilenceBeforeItsElectionAndCallsOfStrangers() {
        assertThat(resignations(THREE, List.of())).isEmpty();
        assertThat(resignations(THREE, BOTH, "n4", "n5")).startsWith(6L);
    }
}
