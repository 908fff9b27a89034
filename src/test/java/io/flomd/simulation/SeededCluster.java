package io.flomd.simulation;

import io.flomd.testing.ChangedSource;
import io.flomd.testing.Occurrences;
import io.flomd.testing.Seeds;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The kinds of cluster simulation. Each maps a seed to a description of the violation that it found, or to null if
 * there was none.
 */
public enum SeededCluster implements LongFunction<@Nullable String>, IntConsumer {
    WITH_FAULTS((random, seed) -> new ClusterSimulation(random, 3, seed % 3 == 0 ? random.nextInt(3) : -1)),
    WITH_BRIEF_FAULTS((random, seed) -> new ClusterSimulation(random, 3, -1).withBriefFaults()),
    WITH_WRONG_CLOCK((random, seed) -> new ClusterSimulation(random, 3, random.nextInt(3)).withWrongClock()),
    WITH_LEASES((random, seed) -> new ClusterSimulation(random, 3, -1).withLeases()),
    WITH_RARE_CLIENTS((random, seed) ->
            new ClusterSimulation(random, 3, seed % 2 == 0 ? random.nextInt(3) : -1).withRareClients()),
    WITH_CHANGING_VOTERS((random, seed) -> new ClusterSimulation(random, 3, -1).changeVoters()),
    UPGRADED((random, seed) -> new ClusterSimulation(random, 3, -1).upgrade());

    private final Kind kind;

    private interface Kind {
        ClusterSimulation of(Random random, long seed);
    }

    SeededCluster(Kind kind) {
        this.kind = kind;
    }

    @Override
    public @Nullable String apply(long seed) {
        try {
            kind.of(new Random(seed * 0x9E3779B97F4A7C15L), seed).run();
            return null;
        } catch (AssertionError | RuntimeException e) {
            return e.toString();
        }
    }

    /** Runs this many seeds, which must all pass, and must together hand locks over and lose sessions. */
    @Override
    public void accept(int tries) {
        Occurrences seen = new Occurrences();
        Seeds.checkEach(
                tries,
                random -> kind.of(random, random.nextInt(Integer.MAX_VALUE)).run(seen));
        seen.require(ClientConversation.Outcome.GRANTED_LATER, ClusterSimulation.Event.SESSION_LOST_WITH_NODE);
    }

    /** Calls {@link #accept} with changed code. */
    void check(ChangedSource changed, int tries) throws ClassNotFoundException {
        ((IntConsumer) of(changed)).accept(tries);
    }

    /** Returns this simulation, loaded with classes that were compiled from changed source code. */
    @SuppressWarnings("unchecked") // the loaded class is this enum, from another class loader
    LongFunction<@Nullable String> of(ChangedSource changed) throws ClassNotFoundException {
        return (LongFunction<@Nullable String>)
                changed.loadClass(SeededCluster.class.getName()).getEnumConstants()[ordinal()];
    }
}
