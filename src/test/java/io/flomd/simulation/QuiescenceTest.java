package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.simulation.ClientConversation.Outcome;
import io.flomd.simulation.ClusterSimulation.Event;
import io.flomd.table.model.LockLimits;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks in simulated time that an idle cluster writes almost nothing to its log, and still reports failures as quickly
 * as a busy cluster.
 */
class QuiescenceTest {
    private static final int NODES = 3;
    private static final Duration UNTIL_QUIESCENT = Duration.ofSeconds(15);
    private static final Duration LEASE_AND_ELECTION = ClusterNode.LEASE.plusSeconds(1);

    private final ScriptedCluster cluster = new ScriptedCluster(new Random(1), NODES, LockLimits.INITIAL);
    private final ClusterNode[] nodes = cluster.nodes;
    private final RaftLinks links = cluster.links;
    private final Occurrences seen = new Occurrences();

    @Test
    void writesFewLogEntriesAndStaysReadyWhenIdle() {
        start();
        long before = cluster.entries();
        assertThat(nodes).allMatch(ClusterNode::isQuiescent);

        assertThat(cluster.holdsFor(Duration.ofMinutes(5), this::areAllReady)).isTrue();

        assertThat(cluster.entries() - before).isBetween(4L, 30L);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void reportsNodeAsNotReadyUntilPartitionHeals(int victim) {
        start();
        ClusterNode other = nodes[(victim + 1) % NODES];
        for (int node = 0; node < NODES; node++) {
            links.cut(victim, node);
            links.cut(node, victim);
        }

        assertThat(cluster.holdsFor(LEASE_AND_ELECTION, other::isReady)).isTrue();
        assertThat(nodes[victim].isReady()).isFalse();
        assertThat(cluster.holdsFor(Duration.ofSeconds(2), other::isReady)).isTrue();
        assertThat(other.openNodes()).isEqualTo(NODES - 1);

        links.heal();
        assertThat(cluster.holdsFor(ClusterNode.LEASE, other::isReady)).isTrue();
        assertThat(areAllReady()).isTrue();
    }

    @Test
    void clientsNeverRelyOnLostLockWhenRandomFaultsHitIdleCluster() {
        Seeds.checkEach(
                24,
                random -> new ClusterSimulation(random, NODES, -1)
                        .withRareClients()
                        .run(seen));
        seen.require(Outcome.GRANTED_AT_ONCE, Event.FAULT_OF_QUIESCENT_NODE);
    }

    @Test
    void keepsSessionsOnHealthyNodesWhenANodeFailsInMostlyIdleCluster() {
        Seeds.checkEach(
                64,
                random -> new ClusterSimulation(random, NODES, random.nextInt(NODES))
                        .withRareClients()
                        .run(seen));
        seen.require(Outcome.GRANTED_AT_ONCE, Event.FAULT_OF_QUIESCENT_NODE);
    }

    @Test
    void clientsNeverRelyOnLostLockWhenIdleClusterUsesRandomFeatures() {
        // Only one seed in seven strikes a quiescent node, and the usual build runs a quarter of the seeds.
        Seeds.checkEach(160, random -> withRandomFeatures(random).run(seen));

        seen.require(Outcome.GRANTED_AT_ONCE, Event.FAULT_OF_QUIESCENT_NODE, Event.LOCK_OF_LEASE);
    }

    private static ClusterSimulation withRandomFeatures(Random random) {
        ClusterSimulation simulation = new ClusterSimulation(random, NODES, -1).withRareClients();
        List<Runnable> features = List.of(
                simulation::withLateLeases, simulation::reconfigure, simulation::upgrade, simulation::replaceNodes);
        features.stream().filter(feature -> random.nextBoolean()).forEach(Runnable::run);
        return simulation;
    }

    private void start() {
        cluster.start();
        cluster.runFor(UNTIL_QUIESCENT);
    }

    private boolean areAllReady() {
        return Arrays.stream(nodes).allMatch(node -> node.isReady() && node.openNodes() == NODES);
    }
}
