package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockCommand;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs Spring Integration's leader election on this client's locks. The leader locks repeatedly to check that it still
 * leads.
 */
@MostlyWaits
@Tag("slow")
class LeaderElectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int CANDIDATES = 3;
    private static final int HANDOVERS = 20;
    /** The leader must stay the same while the followers make this many lock requests. */
    private static final int STEADY_REQUESTS = 200;

    private final TestServer server = new TestServer();
    private final ServerPlace place = new ServerPlace(server.address().getPort());
    /** The leaders, in the order in which they were elected. */
    private final List<Elector> leaders = new CopyOnWriteArrayList<>();

    private final List<Elector> electors = IntStream.range(0, CANDIDATES)
            .mapToObj(number -> new Elector(number, new ServerAddress.Tcp("127.0.0.1", place.port()), leaders))
            .toList();

    @BeforeEach
    void start() {
        for (Elector elector : electors) {
            elector.initiator.setHeartBeatMillis(10);
            elector.initiator.setBusyWaitMillis(10);
            elector.initiator.start();
        }
    }

    @AfterEach
    void stop() {
        electors.forEach(Elector::close);
        place.close();
        server.close();
    }

    private Elector awaitOneLeader() {
        await().atMost(LIMIT)
                .until(() -> electors.stream().filter(elector -> elector.leads).count() == 1);
        return leaders.get(leaders.size() - 1);
    }

    private long requests() {
        return server.applied.stream()
                .filter(command -> command instanceof LockCommand.Acquire)
                .count();
    }

    @Test
    void leaderDoesNotChangeUntilItResigns() {
        Elector first = awaitOneLeader();
        long before = requests();
        await().atMost(LIMIT).until(() -> requests() >= before + STEADY_REQUESTS);
        assertThat(leaders).containsExactly(first);
        for (int i = 1; i <= HANDOVERS; i++) {
            Elector old = awaitOneLeader();
            old.initiator.stop();
            int number = i + 1;
            await().atMost(LIMIT).until(() -> leaders.size() == number && !old.leads);
            old.initiator.start();
        }
        assertThat(leaders).hasSize(HANDOVERS + 1);
    }

    @Test
    void electsSingleStableLeaderAfterServerOutage() {
        awaitOneLeader();
        for (int i = 0; i < 5; i++) {
            place.end();
            // Wait until the old leader has noticed the loss, so that it is not mistaken for the new one.
            await().atMost(LIMIT).until(() -> electors.stream().noneMatch(elector -> elector.leads));
            place.begin(server.address().getPort());
            long before = requests();
            await().atMost(LIMIT).until(() -> requests() >= before + 20);
            Elector leader = awaitOneLeader();
            int known = leaders.size();
            long then = requests();
            await().atMost(LIMIT).until(() -> requests() >= then + STEADY_REQUESTS);
            assertThat(leader.leads).isTrue();
            assertThat(leaders).hasSize(known);
        }
    }
}
