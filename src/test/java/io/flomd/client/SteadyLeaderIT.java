package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.LoopbackNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Spring Integration's leader election with its default settings on three real nodes. The leader must stay the
 * same for a minute, and must be replaced each time it resigns.
 */
@Tag("system")
@Tag("release")
class SteadyLeaderIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int HANDOVERS = 20;

    /** The leaders, in the order in which they were elected. */
    private final List<Elector> leaders = new CopyOnWriteArrayList<>();

    @TempDir
    private Path root;

    private LoopbackNodes nodes;
    private List<Elector> electors = List.of();

    @BeforeEach
    void start() throws IOException {
        nodes = new LoopbackNodes(root);
        electors = IntStream.range(0, LoopbackNodes.COUNT)
                .mapToObj(
                        i -> new Elector(i, ServerAddress.tcp(nodes.addresses(i), ServerAddress.DEFAULT_PORT), leaders))
                .toList();
        electors.forEach(elector -> elector.initiator.start());
    }

    @AfterEach
    void stop() {
        electors.forEach(Elector::close);
        if (nodes != null) {
            nodes.close();
        }
    }

    private long leading() {
        return electors.stream().filter(elector -> elector.leads).count();
    }

    @Test
    void leaderChangesOnlyWhenCurrentLeaderResigns() {
        await().atMost(LIMIT).until(() -> leading() == 1);
        await().during(Duration.ofMinutes(1))
                .atMost(Duration.ofMinutes(2))
                .until(() -> leading() == 1 && leaders.size() == 1);
        for (int i = 1; i <= HANDOVERS; i++) {
            int number = i;
            Elector old = leaders.get(i - 1);
            assertThat(old.leads).isTrue();
            old.initiator.stop();
            await().atMost(LIMIT)
                    .until(() -> leading() == 1 && leaders.size() == number + 1 && leaders.get(number).leads);
            assertThat(old.leads).isFalse();
            old.initiator.start();
        }
        assertThat(leaders).hasSize(HANDOVERS + 1);
    }
}
