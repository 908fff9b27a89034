package io.flomd.cluster;

import static io.flomd.cluster.TestEntries.LEASE;
import static io.flomd.cluster.TestEntries.PROCESS;
import static io.flomd.cluster.TestEntries.entry;
import static io.flomd.cluster.TestEntries.expire;
import static io.flomd.cluster.TestEntries.open;
import static io.flomd.cluster.TestEntries.raise;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.TableRules;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LevelPolicyTest {
    private static final int LOWEST = TableRules.LOWEST_SERVED_LEVEL;
    private static final Set<String> MEMBERS = Set.of("n1", "n2", "n3");

    private final ClusterState state = new ClusterState((command, effects) -> {});
    private final LevelPolicy policy = policy(LOWEST + 2);

    @BeforeEach
    void beginTerm() {
        state.apply(1, TestEntries.start(1));
    }

    @Test
    void startsNewClusterAtHighestLevelThatAllMembersAllow() {
        apply(0, open("n1", 1, LOWEST + 2), open("n2", 1, LOWEST + 1));
        assertThat(policy.allowedLevel(state, MEMBERS, 0)).isZero();
        assertThat(policy.obstacle(state)).startsWith("the cluster is waiting for its other members");

        apply(0, open("n3", 1, LOWEST + 2));

        assertThat(policy.allowedLevel(state, MEMBERS, 0)).isEqualTo(LOWEST + 1);
        assertThat(policy(LOWEST).allowedLevel(state, MEMBERS, 0)).isEqualTo(LOWEST);
    }

    @Test
    void goesNoHigherThanLowestServedLevelWithoutMemberThatNeverStarted() {
        apply(0, open("n1", 1, LOWEST + 2), open("n2", 1, LOWEST + 2));

        assertThat(policy.allowedLevel(state, MEMBERS, LEASE - 1)).isZero();
        assertThat(policy.allowedLevel(state, MEMBERS, LEASE)).isEqualTo(LOWEST);
    }

    @Test
    void waitsForOldNodeOnlyWhileItIsRunning() {
        apply(0, open("n3", 1, LOWEST - 1), open("n1", 1, LOWEST + 2), open("n2", 1, LOWEST + 2), raise(3));
        assertThat(policy.allowedLevel(state, MEMBERS, 100 * LEASE)).isZero();
        assertThat(policy.obstacle(state))
                .isEqualTo("the lock table is at level 3, but this release serves clients only from level 7, and n3"
                        + " did not allow that level; stop all nodes, then start them all with flomd 9.9"
                        + " (see \"From a release before 1.3.0\" in upgrading.md)");

        apply(LEASE, expire(1, 1));

        assertThat(policy.allowedLevel(state, MEMBERS, LEASE)).isEqualTo(LOWEST);
    }

    @Test
    void waitsOnlyBetweenOwnAnnouncementAndRise() {
        assertThat(policy.isWaiting(state)).isFalse();
        apply(0, open("n1", 1, LOWEST));
        for (int level = 3; level <= LOWEST; level++) {
            assertThat(policy.isWaiting(state)).isTrue();
            apply(0, raise(level));
        }
        assertThat(policy.isWaiting(state)).isFalse();
        assertThat(policy.obstacle(state)).isNull();
    }

    private void apply(long elapsedMicros, byte[]... operations) {
        state.apply(1, entry(1, elapsedMicros, operations));
    }

    private static LevelPolicy policy(int maxLevel) {
        return new LevelPolicy(
                new ClusterSettings(
                        "n1",
                        Duration.ofSeconds(5),
                        Duration.ofMillis(500),
                        ClusterSettings.LOSS_GRACE,
                        Duration.ZERO,
                        LockLimits.INITIAL,
                        TableZone.UTC,
                        false,
                        maxLevel,
                        Duration.ZERO,
                        "9.9"),
                PROCESS);
    }
}
