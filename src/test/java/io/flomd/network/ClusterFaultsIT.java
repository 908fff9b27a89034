package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cluster.ClusterSettings;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three real nodes, each with clients, while nodes are killed, frozen and partitioned. All clients compete for
 * one lock. Its history must show no violation, and grants must resume after each fault.
 */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class ClusterFaultsIT {
    /** How often each fault happens; {@code -Dcluster.rounds=100} for a long run. */
    private static final int ROUNDS = Integer.getInteger("cluster.rounds", 1);

    private static final int CLIENTS_PER_NODE = Integer.getInteger("cluster.clients", 4);
    private static final Duration LIMIT = Duration.ofSeconds(60).plus(ClusterSettings.LOSS_GRACE);

    private ClusterNodes nodes;
    private LockWorkers workers;
    private final LockHistory history = new LockHistory();
    /**
     * The periods in which a node was frozen. During such a period, the node's clients could not learn that they had
     * lost a lock.
     */
    private final List<LockHistory.Hold> frozen = new ArrayList<>();

    /** For each kind of fault, the measured times from the fault to the next grant. */
    private final Map<String, List<Long>> gapsMillis = new LinkedHashMap<>();

    @BeforeAll
    void startNodes(@TempDir Path root) {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        nodes = new ClusterNodes(root);
        workers = new LockWorkers(nodes, CLIENTS_PER_NODE, history);
    }

    @AfterAll
    void stopNodes() throws Exception {
        if (workers != null) {
            workers.close();
        }
        if (nodes != null) {
            nodes.close();
        }
        assertThat(NetworkNamespaces.leftOver()).isEmpty();
    }

    /** Injects a fault, and waits until a client of the given nodes gets the lock again. */
    private void survive(String what, List<String> served, Runnable fault) {
        awaitGrant(served, System.nanoTime());
        long begun = System.nanoTime();
        fault.run();
        awaitGrant(served, System.nanoTime());
        gapsMillis
                .computeIfAbsent(what, none -> new ArrayList<>())
                .add(TimeUnit.NANOSECONDS.toMillis(workers.lastGrantNanos(served) - begun));
    }

    private void awaitGrant(List<String> served, long since) {
        try {
            await("a grant at " + served)
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> workers.lastGrantNanos(served) > since);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("no grant at " + served + " within " + LIMIT + "\n" + nodes.describe(), e);
        }
    }

    private void conclude() {
        gapsMillis.forEach((what, gaps) -> {
            Collections.sort(gaps);
            System.out.printf(
                    "%s: %d times, until the next grant p50 %d ms, p99 %d ms, longest %d ms%n",
                    what,
                    gaps.size(),
                    gaps.get(gaps.size() / 2),
                    gaps.get(gaps.size() * 99 / 100),
                    gaps.get(gaps.size() - 1));
        });
        gapsMillis.clear();
        System.out.printf("%d holds of the lock%n", history.size());
        await("enough holds to check").atMost(LIMIT).until(() -> history.size() > 10);
        assertThat(history.faults(this::wasFrozen)).isEmpty();
    }

    private boolean wasFrozen(LockHistory.Hold earlier, LockHistory.Hold later) {
        return frozen.stream()
                .anyMatch(time -> time.node().equals(earlier.node())
                        && time.fromNanos() < later.fromNanos()
                        && later.fromNanos() < time.toNanos());
    }

    @Test
    @Tag("release")
    void clusterKeepsGrantingLocksWhenLeaderOrFollowerIsKilled() {
        for (int i = 0; i < ROUNDS; i++) {
            kill("leader killed", nodes.leader());
            kill("follower killed", nodes.follower());
        }
        conclude();
    }

    private void kill(String what, String node) {
        survive(what, nodes.others(node), () -> nodes.kill(node));
        nodes.start(node);
        nodes.awaitReady(node);
    }

    @Test
    @Tag("release")
    void frozenNodeGrantsNoStaleLockWhenItResumes() {
        for (int i = 0; i < 2 * ROUNDS; i++) {
            boolean leads = i % 2 == 0;
            String still = leads ? nodes.leader() : nodes.follower();
            long from = System.nanoTime();
            survive(leads ? "leader frozen" : "follower frozen", nodes.others(still), () -> nodes.freeze(still));
            long untilMillis = 10_000;
            await().pollDelay(Duration.ofMillis(untilMillis)).atMost(LIMIT).until(() -> true);
            nodes.thaw(still);
            frozen.add(new LockHistory.Hold(still, 0, from, System.nanoTime() + TimeUnit.SECONDS.toNanos(1)));
            nodes.awaitReady(still);
            awaitGrant(List.of(still), System.nanoTime());
        }
        conclude();
    }

    @Test
    void preservesMutualExclusionDuringEveryKindOfPartition() {
        for (int i = 0; i < ROUNDS; i++) {
            String leader = nodes.leader();
            List<String> rest = nodes.others(leader);
            // Three partitions: the leader is isolated; the followers reach the leader but not each other; and the
            // leader's outgoing messages are dropped.
            survive(
                    "leader cut off",
                    rest,
                    () -> rest.forEach(other -> {
                        nodes.cut(leader, other);
                        nodes.cut(other, leader);
                    }));
            healAll();
            survive("followers cut from each other", nodes.names(), () -> {
                nodes.cut(rest.get(0), rest.get(1));
                nodes.cut(rest.get(1), rest.get(0));
            });
            healAll();
            String silent = nodes.leader();
            survive(
                    "leader heard by nobody",
                    nodes.others(silent),
                    () -> nodes.others(silent).forEach(other -> nodes.cut(silent, other)));
            healAll();
        }
        conclude();
    }

    private void healAll() {
        nodes.heal();
        nodes.names().forEach(nodes::awaitReady);
        nodes.names().forEach(name -> awaitGrant(List.of(name), System.nanoTime()));
    }

    @Test
    @Tag("release")
    void fencingTokensKeepIncreasingWhenAllNodesRestart() {
        for (int i = 0; i < ROUNDS; i++) {
            survive("all restarted", nodes.names(), () -> {
                nodes.names().forEach(nodes::kill);
                nodes.names().forEach(nodes::start);
                nodes.names().forEach(nodes::awaitReady);
            });
        }
        conclude();
    }
}
