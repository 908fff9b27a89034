package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import io.flomd.testing.TestsAgain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the protocol rule tests, the recorded conversations and the malformed inputs with an engine that answers after
 * random delays, once for each seed.
 *
 * <p>{@code -Dlate.seeds=1000} sets the number of seeds, and {@code -Dlate.first=0} sets the first seed.
 * {@code -Dlate=7} runs only that seed.
 */
@Tag("slow")
@Tag("release")
class RandomEngineDelayTest {
    private static final int SEEDS = 1;
    /** System property from which {@link TestServer} reads the seed. */
    private static final String SEED = "late";

    /**
     * The minimum number of tests that must run for each seed. If fewer run, the pattern that selects the test classes
     * probably misses one of them.
     */
    private static final int MIN_TESTS = 200;

    @Test
    void protocolTestsAlsoPassWithRandomlyDelayedEngine() {
        // ConversationRulesTest needs this address, and a skipped test counts as a failure here.
        SystemRequirements.requireAddresses("127.0.0.2");
        String alone = System.getProperty(SEED);
        long first = alone == null ? Long.getLong("late.first", 0) : Long.parseLong(alone);
        long seeds = alone == null ? Long.getLong("late.seeds", SEEDS) : 1;
        TestsAgain again = new TestsAgain(SEED, "\\w+RulesTest|TranscriptReplayTest|BrokenInputTest");
        for (long seed = first; seed < first + seeds; seed++) {
            again.run(Long.toString(seed));
        }
        System.out.printf("late engine: %,d tests with %d seeds from %d%n", again.tests(), seeds, first);
        assertThat(again.failures()).isEmpty();
        assertThat(again.tests()).isGreaterThanOrEqualTo(seeds * MIN_TESTS);
    }
}
