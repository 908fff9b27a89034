package io.flomd.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.ChangedSource;
import io.flomd.testing.ChangedSource.Change;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Injects a bug that makes one node's table diverge, and checks that this node, and no other, stops. */
class DivergentTableTest {
    private static final int MAX_SEEDS = 20;
    private static final String ENGINE = "src/main/java/io/flomd/cluster/ReplicatedEngine.java";
    private static final String PLANTED = """
            (settings.node().equals("n2")
                    && index == 400
                    && state.locks().apply(new LockCommand.LoseNode(1, 1L << 40, 0)).isEmpty())
                    | $""";

    @Test
    void stopsOnlyTheNodeWhoseTableHasDiverged() throws ReflectiveOperationException {
        LongFunction<String> simulation =
                SeededCluster.WITH_FAULTS.of(new ChangedSource(List.of(new Change(ENGINE, "apply", "apply", PLANTED))));
        int stopped = 0;
        for (long seed = 0; seed < MAX_SEEDS && stopped == 0; seed++) {
            String found = simulation.apply(seed);
            stopped += found != null && found.contains("this node has stopped") ? 1 : 0;
            assertThat(found)
                    .as("seed %s", seed)
                    .satisfiesAnyOf(
                            none -> assertThat(none).isNull(),
                            // Other failures are expected until the divergence is detected, but no node may treat the
                            // corrupted table of node n2 as the correct one.
                            wrong -> assertThat(wrong).doesNotContain("that of n2"));
        }
        assertThat(stopped).isPositive();
    }
}
