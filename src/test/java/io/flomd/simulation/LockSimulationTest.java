package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.Seeds;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Simulates clients that wait, hold, disconnect, time out and crash against a standalone server. Every request must be
 * answered, and the table must be empty at the end.
 */
class LockSimulationTest {
    private static final int SIMULATIONS = 200;

    @Test
    void randomWorkloadEndsWithEveryClientFinishedAndNoLocksLeft() {
        Seeds.checkEach(SIMULATIONS, random -> new Simulation(random).run());
    }

    @Test
    void sameSeedProducesSameEvents() {
        assertThat(new Simulation(new Random(7)).run().log())
                .isEqualTo(new Simulation(new Random(7)).run().log())
                .isNotEqualTo(new Simulation(new Random(8)).run().log());
    }

    @Test
    void simulationCoversEveryRequestOutcome() {
        Set<ClientConversation.Outcome> seen = EnumSet.noneOf(ClientConversation.Outcome.class);
        for (int seed = 0; seed < SIMULATIONS; seed++) {
            seen.addAll(new Simulation(new Random(seed * 0x9E3779B97F4A7C15L))
                    .run()
                    .outcomes()
                    .keySet());
        }
        assertThat(seen).containsExactlyInAnyOrder(ClientConversation.Outcome.values());
    }
}
