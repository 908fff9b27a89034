package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LeaseCommand;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.integration.leader.AbstractCandidate;
import org.springframework.integration.leader.Context;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Checks that only one of several instances is the leader, even when the leader is cut off from the server. */
@MostlyWaits
class ElectionTest {
    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final int ELECTIONS = 4;
    /**
     * The number of times that the leader is cut off from the server in each of the elections, which run concurrently.
     */
    private static final int LOSSES = Math.max(1, Integer.getInteger("losses", ELECTIONS) / ELECTIONS);
    /**
     * The number of lock requests that the follower makes while the test checks that the leader stays the same. A value
     * of 6000 takes ten minutes.
     */
    private static final int QUIET_REQUESTS = Integer.getInteger("requests", 20);

    /** A server and two candidates, each of which can be cut off from it. */
    private static final class Election implements AutoCloseable {
        private final TestServer server = new TestServer(Instance.LEASES);
        final AtomicInteger leaders = new AtomicInteger();
        final AtomicInteger mostLeaders = new AtomicInteger();
        final AtomicInteger changes = new AtomicInteger();
        final List<Candidate> candidates = new ArrayList<>();

        Election(Duration lease) {
            for (int i = 0; i < 2; i++) {
                candidates.add(new Candidate(this, i, lease));
            }
        }

        Candidate awaitLeader() {
            await().atMost(Instance.LIMIT).until(() -> leaders.get() == 1);
            return candidates.stream().filter(one -> one.leads).findAny().orElseGet(this::awaitLeader);
        }

        long requests() {
            return server.applied.stream()
                    .filter(command -> command instanceof LeaseCommand.Acquire)
                    .count();
        }

        @Override
        public void close() {
            candidates.forEach(Candidate::close);
            server.close();
        }
    }

    private static final class Candidate extends AbstractCandidate implements AutoCloseable {
        final ServerPlace place;
        volatile boolean leads;
        private final Election election;
        private final Instance instance;
        private final LockRegistryLeaderInitiator initiator;

        Candidate(Election election, int number, Duration lease) {
            super("candidate " + number, "reports");
            this.election = election;
            place = new ServerPlace(election.server.address().getPort());
            instance = new Instance(place.port(), lease);
            initiator = new LockRegistryLeaderInitiator(new FlomLockRegistry(instance.client, "test", true), this);
            initiator.setHeartBeatMillis(100);
            initiator.setBusyWaitMillis(10);
            initiator.start();
        }

        @Override
        public void onGranted(Context context) {
            leads = true;
            election.changes.incrementAndGet();
            election.mostLeaders.accumulateAndGet(election.leaders.incrementAndGet(), Math::max);
        }

        @Override
        public void onRevoked(Context context) {
            election.leaders.decrementAndGet();
            leads = false;
        }

        @Override
        public void close() {
            initiator.destroy();
            place.close();
            instance.close();
        }
    }

    @Test
    void neverHasTwoLeadersWhenLeaderIsCutOff() throws Exception {
        List<CompletableFuture<Integer>> elections = new ArrayList<>();
        for (int i = 0; i < ELECTIONS; i++) {
            elections.add(CompletableFuture.supplyAsync(
                    ElectionTest::mostLeadersWithLosses, work -> new Thread(work).start()));
        }
        for (CompletableFuture<Integer> most : elections) {
            assertThat(most.get(LOSSES * 10 + 60, TimeUnit.SECONDS)).isEqualTo(1);
        }
    }

    private static int mostLeadersWithLosses() {
        try (Election election = new Election(SHORT_LEASE)) {
            for (int loss = 0; loss < LOSSES; loss++) {
                Candidate leader = election.awaitLeader();
                leader.place.freeze();
                await().atMost(Instance.LIMIT)
                        .until(() -> election.candidates.stream().anyMatch(one -> one != leader && one.leads));
                leader.place.thaw();
            }
            return election.mostLeaders.get();
        }
    }

    @Test
    void keepsLeaderWhileItIsHealthy() {
        try (Election election = new Election(LEASE)) {
            election.awaitLeader();
            long before = election.requests();
            await().atMost(Instance.LIMIT.plusSeconds(QUIET_REQUESTS))
                    .until(() -> election.requests() >= before + QUIET_REQUESTS);
            assertThat(election.changes).hasValue(1);
        }
    }
}
