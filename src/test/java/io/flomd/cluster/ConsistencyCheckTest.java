package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which nodes must stop when the digests of their lock tables differ. */
class ConsistencyCheckTest {
    private static final Set<String> MEMBERS = Set.of("n1", "n2", "n3");

    private final ConsistencyCheck checks = new ConsistencyCheck("n1");

    private String add(String node, long digest) {
        return checks.add(node, 7, digest, MEMBERS);
    }

    @Test
    void noNodeStopsWhenAllNodesReportSameLockTableDigest() {
        checks.begin(7);
        assertThat(add("n1", 5)).isNull();
        assertThat(add("n2", 5)).isNull();
        assertThat(checks.tables()).isZero();
        assertThat(add("n3", 5)).isNull();
        assertThat(checks.tables()).isEqualTo(1);
    }

    @Test
    void stopsNodeWhenItsLockTableDigestDiffersFromMajority() {
        checks.begin(7);
        add("n1", 5);
        assertThat(add("n2", 6)).isNull();
        assertThat(add("n3", 6)).isEqualTo("its lock table differs from that of n2, n3");
    }

    @Test
    void keepsNodeRunningWhenItsLockTableChecksumMatchesMajority() {
        checks.begin(7);
        add("n3", 6);
        add("n1", 5);
        assertThat(add("n2", 5)).isNull();
        assertThat(checks.tables()).isEqualTo(2);
    }

    @Test
    void noNodeIsStoppedWhenAllThreeTableDigestsDiffer() {
        checks.begin(7);
        add("n1", 4);
        add("n2", 5);
        assertThat(add("n3", 6)).isNull();
        assertThat(checks.tables()).isEqualTo(3);
    }

    @Test
    void ignoresStaleDigestsAndDigestsFromNonMembers() {
        checks.begin(7);
        add("n1", 5);
        checks.add("n2", 6, 6, MEMBERS);
        checks.add("n3", 6, 6, MEMBERS);
        add("n4", 6);
        assertThat(add("n2", 6)).isNull();
        checks.begin(8);
        assertThat(checks.add("n3", 8, 6, MEMBERS)).isNull();
    }
}
