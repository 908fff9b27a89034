package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Checks in simulated clusters that no client ever believes it holds a lock that it has lost, whatever faults occur.
 */
class ClusterSimulationTest {
    private static final int SIMULATIONS = 12;

    @Test
    void locksStaySafeUnderRandomFaultsWithThreeNodes() {
        Seeds.checkEach(SIMULATIONS, random -> new ClusterSimulation(random, 3, -1).run());
    }

    @Test
    void locksStaySafeUnderRandomFaultsWithFiveNodes() {
        Seeds.checkEach(SIMULATIONS / 4, random -> new ClusterSimulation(random, 5, -1).run());
    }

    @Test
    void locksStaySafeUnderBriefAndFrequentFaults() {
        Seeds.checkEach(
                SIMULATIONS / 4,
                random -> new ClusterSimulation(random, 3, -1).withBriefFaults().run());
    }

    @Test
    void locksStaySafeWhileNodesHaveDifferentLeaseSettings() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, -1).reconfigure().run());
    }

    @Test
    void clientsWithLeasesKeepTheirLocksUnderRandomFaults() {
        int[] locks = new int[1];
        Seeds.checkEach(
                SIMULATIONS,
                random -> locks[0] +=
                        new ClusterSimulation(random, 3, -1).withLeases().run().leasedLocks());
        System.out.println(locks[0] + " locks by leases, none lost");
        assertThat(locks[0]).isPositive();
    }

    @Test
    void locksStaySafeWhenOneNodeHasWrongClock() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, random.nextInt(3))
                        .withWrongClock()
                        .run());
    }

    @Test
    void clientsOfHealthyNodesKeepTheirLocksWhenAnotherNodeFails() {
        Seeds.checkEach(SIMULATIONS, random -> new ClusterSimulation(random, 3, random.nextInt(3)).run());
    }

    @Test
    void locksStaySafeWhileNodesAreReplaced() {
        int[] replaced = new int[1];
        Seeds.checkEach(
                SIMULATIONS,
                random -> replaced[0] += new ClusterSimulation(random, 3, -1)
                        .replaceNodes()
                        .run()
                        .replaced());
        assertThat(replaced[0]).isPositive();
    }
}
