package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.table.LockLimits;
import io.flomd.table.LockTable;
import io.flomd.testing.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks in simulated time that an idle cluster writes almost nothing to its log, and still reports failures as quickly
 * as a busy cluster.
 */
class QuiescenceTest implements LogWitness {
    private static final int NODES = 3;
    private static final Duration UNTIL_QUIESCENT = Duration.ofSeconds(15);
    private static final Duration LEASE_AND_ELECTION = ClusterNode.LEASE.plusSeconds(1);

    private final Scheduler scheduler = new Scheduler();
    private final ClusterNode[] nodes = new ClusterNode[NODES];
    private final RaftNode[] logs = new RaftNode[NODES];
    private RaftLinks links;
    private long entries;

    @Test
    void writesFewLogEntriesAndStaysReadyWhenIdle() {
        start(LockTable.NEWEST_LEVEL);
        long before = entries;
        assertThat(nodes).allMatch(ClusterNode::isQuiescent);

        assertThat(holdsFor(Duration.ofMinutes(5), this::areAllReady)).isTrue();

        assertThat(entries - before).isBetween(4L, 30L);
    }

    @Test
    void idleClusterKeepsWritingHeartbeatsAtOlderTableLevel() {
        start(3);
        long before = entries;
        assertThat(nodes).noneMatch(ClusterNode::isQuiescent);

        assertThat(holdsFor(Duration.ofMinutes(1), this::areAllReady)).isTrue();

        assertThat(entries - before).isGreaterThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void reportsNodeAsNotReadyUntilPartitionHeals(int victim) {
        start(LockTable.NEWEST_LEVEL);
        ClusterNode other = nodes[(victim + 1) % NODES];
        for (int node = 0; node < NODES; node++) {
            links.cut(victim, node);
            links.cut(node, victim);
        }

        assertThat(holdsFor(LEASE_AND_ELECTION, other::isReady)).isTrue();
        assertThat(nodes[victim].isReady()).isFalse();
        assertThat(holdsFor(Duration.ofSeconds(2), other::isReady)).isTrue();
        assertThat(other.openNodes()).isEqualTo(NODES - 1);

        links.heal();
        assertThat(holdsFor(ClusterNode.LEASE, other::isReady)).isTrue();
        assertThat(areAllReady()).isTrue();
    }

    @Test
    void clientsNeverRelyOnLostLockWhenRandomFaultsHitIdleCluster() {
        Seeds.checkEach(
                24,
                random -> new ClusterSimulation(random, NODES, -1)
                        .withRareClients()
                        .run());
    }

    @Test
    void keepsSessionsOnHealthyNodesWhenANodeFailsInMostlyIdleCluster() {
        Seeds.checkEach(
                24,
                random -> new ClusterSimulation(random, NODES, random.nextInt(NODES))
                        .withRareClients()
                        .run());
    }

    @Test
    void clientsNeverRelyOnLostLockWhenIdleClusterUsesRandomFeatures() {
        int[] quiescentVictims = new int[1];
        Seeds.checkEach(
                48,
                random ->
                        quiescentVictims[0] += withRandomFeatures(random).run().quiescentVictims());

        assertThat(quiescentVictims[0]).isPositive();
    }

    private static ClusterSimulation withRandomFeatures(Random random) {
        ClusterSimulation simulation = new ClusterSimulation(random, NODES, -1).withRareClients();
        List<Runnable> features = List.of(
                simulation::withLateLeases, simulation::reconfigure, simulation::upgrade, simulation::replaceNodes);
        features.stream().filter(feature -> random.nextBoolean()).forEach(Runnable::run);
        return simulation;
    }

    private void start(int maxLevel) {
        Random random = new Random(1);
        NodeTime[] times = new NodeTime[NODES];
        Arrays.setAll(times, node -> new NodeTime(scheduler, random));
        links = new RaftLinks(random, times);
        ClusterTruth truth = new ClusterTruth(LockLimits.INITIAL, peer -> {});
        for (int node = 0; node < NODES; node++) {
            nodes[node] = new ClusterNode("n" + (node + 1), times[node], random, LockLimits.INITIAL, truth);
            nodes[node].maxLevel = maxLevel;
            nodes[node].checkInterval = Duration.ofMinutes(10);
            logs[node] = new RaftNode(node, logs, times[node], links, random, this, new RaftDisk(), true);
            nodes[node].start(logs[node]);
        }
        holdsFor(UNTIL_QUIESCENT, () -> true);
    }

    /** Runs the cluster for this time, and returns whether the condition held after every event. */
    private boolean holdsFor(Duration time, BooleanSupplier condition) {
        long endMicros = scheduler.nowMicros() + time.toNanos() / 1_000;
        boolean hasHeld = true;
        while (scheduler.nowMicros() < endMicros) {
            scheduler.runNext();
            Arrays.stream(nodes).forEach(ClusterNode::check);
            hasHeld &= condition.getAsBoolean();
        }
        return hasHeld;
    }

    private boolean areAllReady() {
        return Arrays.stream(nodes).allMatch(node -> node.isReady() && node.openNodes() == NODES);
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
        entries = Math.max(entries, index);
    }

    @Override
    public void onApplied(int node, long index) {}
}
