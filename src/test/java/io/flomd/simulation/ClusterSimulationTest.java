package io.flomd.simulation;

import io.flomd.simulation.ClientConversation.Outcome;
import io.flomd.simulation.ClusterSimulation.Event;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Checks in simulated clusters that no client ever believes it holds a lock that it has lost, whatever faults occur.
 */
class ClusterSimulationTest {
    private static final int SIMULATIONS = 12;

    private final Occurrences seen = new Occurrences();

    @Test
    void locksStaySafeUnderRandomFaultsWithThreeNodes() {
        Seeds.checkEach(SIMULATIONS, random -> new ClusterSimulation(random, 3, -1).run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void locksStaySafeUnderRandomFaultsWithFiveNodes() {
        Seeds.checkEach(SIMULATIONS / 4, random -> new ClusterSimulation(random, 5, -1).run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void locksStaySafeUnderBriefAndFrequentFaults() {
        Seeds.checkEach(
                SIMULATIONS / 4,
                random -> new ClusterSimulation(random, 3, -1).withBriefFaults().run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void locksStaySafeWhileNodesHaveDifferentLeaseSettings() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, -1).reconfigure().run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void clientsWithLeasesKeepTheirLocksUnderRandomFaults() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, -1).withLeases().run(seen));
        seen.require(Event.LOCK_OF_LEASE, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void locksStaySafeWhenOneNodeHasWrongClock() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, random.nextInt(3))
                        .withWrongClock()
                        .run(seen));
        seen.require(Outcome.GRANTED_LATER);
    }

    @Test
    void clientsOfHealthyNodesKeepTheirLocksWhenAnotherNodeFails() {
        Seeds.checkEach(SIMULATIONS, random -> new ClusterSimulation(random, 3, random.nextInt(3)).run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.SESSION_LOST_WITH_NODE);
    }

    @Test
    void locksStaySafeWhileNodesAreReplaced() {
        Seeds.checkEach(
                SIMULATIONS,
                random -> new ClusterSimulation(random, 3, -1).replaceNodes().run(seen));
        seen.require(Outcome.GRANTED_LATER, Event.NODE_REPLACED);
    }
}
