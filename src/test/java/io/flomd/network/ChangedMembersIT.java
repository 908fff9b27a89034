package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.Seeds;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/**
 * Puts clusters with real Ratis through random {@link ClusterIncidents}. Throughout, {@link CheckingClients} verify
 * that no lock has two holders, that no lease is lost, and that tokens and sequences never decrease. At the end, the
 * documented operator commands must lead to a working cluster.
 *
 * <p>{@code -Dseeds=300} runs more seeds, and {@code -Dseed=7} runs only seed 7. A seed determines the choices but not
 * the timing, so a failure prints the whole history.
 */
@Tag("system")
@MostlyWaits
class ChangedMembersIT {

    private static final int SEEDS = 3;
    private static final int INCIDENTS = 6;

    /**
     * The logger to which gRPC reports every broken connection. This field keeps the logger from being garbage
     * collected, which would reset its level.
     */
    private static final java.util.logging.Logger GRPC =
            java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty");

    /**
     * Limits the clusters that run at once. JUnit's parallelism does not, because its pool starts another test whenever
     * one waits for a future.
     */
    private static final Semaphore CLUSTERS =
            new Semaphore(Integer.getInteger("junit.jupiter.execution.parallel.config.fixed.parallelism", 4));

    @BeforeAll
    static void quietenTheLog() {
        GRPC.setLevel(java.util.logging.Level.OFF);
        for (String name : List.of("org.apache.ratis", "io.flomd.raft", "io.flomd.cluster")) {
            if (LoggerFactory.getLogger(name) instanceof Logger log) {
                log.setLevel(Level.toLevel(System.getProperty("log"), Level.OFF));
            }
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("seed", 0);
        return LongStream.range(first, first + Seeds.runs(SEEDS));
    }

    @ParameterizedTest(name = "-Dseed={0}")
    @MethodSource("seeds")
    void clusterNeverSplitsDuringRandomFaultsAndMembershipChanges(long seed, @TempDir Path root)
            throws InterruptedException {
        SplittableRandom source = new SplittableRandom(seed);
        CLUSTERS.acquire();
        try (ClusterOperator operator = new ClusterOperator(root, source.split())) {
            operator.note("-Dseed=" + seed);
            ClusterIncidents incidents = new ClusterIncidents(operator, new Random(source.nextLong()), root);
            incidents.bootstrap();
            for (int i = 0; i < INCIDENTS; i++) {
                incidents.next();
            }
            incidents.finish();
            incidents.exchangeMember();
            assertThat(operator.faults()).as(operator::history).isEmpty();
            System.out.println(operator.history() + "\nchecks: " + operator.clients.checks());
        } finally {
            CLUSTERS.release();
        }
    }
}
