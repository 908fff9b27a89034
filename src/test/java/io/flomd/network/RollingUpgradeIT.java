package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.FlomCommand;
import io.flomd.table.LockTable;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests rolling upgrades of three nodes under load. Restarting a node must affect only the clients of that node, and
 * they must fail over to another node. The table level must rise only when every node supports and allows the new
 * level.
 */
@Tag("system")
@Tag("release")
class RollingUpgradeIT {
    /**
     * How often all nodes are upgraded and rolled back before the upgrade is finalized. Use {@code -Dcluster.rounds=10}
     * for a long run.
     */
    private static final int ROUNDS = Integer.getInteger("cluster.rounds", 1);

    private static final int CLIENTS_PER_NODE = 5;
    /**
     * How long a client holds a lock. With a shorter time, the clients would leave no CPU for a node that is starting.
     */
    private static final Duration HOLD = Duration.ofMillis(100);

    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** The exit status of flomd if it refuses to start, as with a snapshot of a later release. */
    private static final int REFUSED_START_STATUS = 1;

    /** Long timeouts, because other tests run in parallel and may stall a node for a while. */
    private static final String[] PATIENT = {"--flom.cluster.node-lease=20s", "--flom.cluster.election-timeout=5s"};

    private static final String HELD = "--flom.cluster.max-level=" + LockTable.NEWEST_LEVEL;
    private static final String SEQUENCE = "_s_orders[1]";

    @TempDir
    private Path root;

    private final LockHistory history = new LockHistory();
    private final KnownResources resources = new KnownResources(0);
    private final List<String> present = PackagedService.arguments();
    private List<String> next;
    private int level = LockTable.NEWEST_LEVEL;
    private ClusterNodes nodes;
    private LockWorkers contenders;
    private SteadyClients steady;
    private Host elsewhere;
    private int orders;

    @BeforeEach
    void requireNamespaces() {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
    }

    private void startNodes(List<String> build) throws InterruptedException {
        nodes = new ClusterNodes(root, build, PATIENT);
        elsewhere = nodes.clientHost();
        contenders = new LockWorkers(nodes, 1, HOLD, history);
        steady = new SteadyClients(nodes, CLIENTS_PER_NODE, HOLD);
        resources.create(nodes.socket("n1"), SEQUENCE);
        orders = 1;
    }

    @AfterEach
    void stopNodes() throws Exception {
        if (steady != null) {
            steady.close();
            contenders.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void allowsRollbackUntilUpgradeIsFinalized() throws InterruptedException {
        startNodes(present);
        next = OtherBuilds.changed("next-release", NextRelease.VERSION, NextRelease.CHANGES);
        for (int i = 0; i < ROUNDS; i++) {
            for (String name : nodes.names()) {
                restart("upgraded, and held", name, next, HELD);
            }
            for (String name : nodes.names()) {
                restart("back", name, present);
            }
        }
        restart("upgraded", "n1", next);
        restart("upgraded", "n2", next);
        restart("upgraded, and held", "n3", next, HELD);
        restart("no longer held", "n3", next);
        awaitLevel(NextRelease.LEVEL);
        requireEqualTables();
        for (String name : nodes.names()) {
            assertThat(nodes.log(name)).contains(NextRelease.NEW_COMMAND);
        }
        requireThatRollbackFails("n1");
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    /** The latest release must be able to read what the current build writes at the table level of that release. */
    @Test
    void keepsLeasedLocksDuringUpgradeAndRollback() throws InterruptedException {
        String release = Releases.LATEST;
        List<String> old = OtherBuilds.earlier(release);
        startNodes(old);
        level = nodes.level("n1");
        List<RunningProcess> leased = startLeaseHolders();
        for (String name : nodes.names()) {
            restart("upgraded from " + release + ", and held", name, present, "--flom.cluster.max-level=" + level);
        }
        for (String name : nodes.names()) {
            restart("back to " + release, name, old);
        }
        for (String name : nodes.names()) {
            restart("upgraded from " + release, name, present);
        }
        awaitLevel(LockTable.NEWEST_LEVEL);
        requireEqualTables();
        requireLeasesKept(leased);
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    /** Starts one client with a lease at each node, and waits until each holds its lock. */
    private List<RunningProcess> startLeaseHolders() {
        List<RunningProcess> leased = nodes.names().stream()
                .map(name -> Jvm.start(elsewhere, MovingClient.class, nodes.addresses(name), "leased" + name, "PT1M"))
                .toList();
        leased.forEach(client -> client.await("a lock", LIMIT, line -> line.startsWith("held 1")));
        return leased;
    }

    /** Checks that these clients have never lost their locks, and stops them. */
    private void requireLeasesKept(List<RunningProcess> leased) {
        for (String name : nodes.names()) {
            assertThat(nodes.locks("n1")).anyMatch(line -> line.contains("leased" + name + " "));
        }
        for (RunningProcess client : leased) {
            assertThat(client.isAlive()).as(client::text).isTrue();
            assertThat(client.text()).doesNotContain("lost");
            client.close();
        }
    }

    private void awaitLevel(int wanted) {
        await("level " + wanted)
                .atMost(LIMIT)
                .until(() -> nodes.names().stream().allMatch(name -> nodes.level(name) == wanted));
    }

    private void requireThatRollbackFails(String name) {
        List<String> others = nodes.others(name);
        await("a snapshot after the rise")
                .atMost(LIMIT)
                .until(() -> nodes.log(name)
                        .split("now at level " + NextRelease.LEVEL, 2)[1]
                        .contains("saved a snapshot"));
        steady.forget(others);
        nodes.stop(name);
        install(name, present);
        nodes.start(name);
        assertThat(nodes.awaitEnd(name)).as(() -> nodes.log(name)).isEqualTo(REFUSED_START_STATUS);
        assertThat(nodes.log(name)).contains("start this node with flomd " + NextRelease.VERSION);
        requireUndisturbed(others);
    }

    private void requireUndisturbed(List<String> others) {
        await("locks for all clients of " + others).atMost(LIMIT).until(() -> steady.fewestGrants(others) > 0);
        assertThat(steady.failures(others)).isEmpty();
    }

    private void install(String name, List<String> build, String... more) {
        nodes.install(name, build, Stream.of(PATIENT, more).flatMap(Stream::of).toArray(String[]::new));
    }

    private void restart(String how, String name, List<String> build, String... settings) throws InterruptedException {
        List<String> others = nodes.others(name);
        for (String node : nodes.names()) {
            assertThat(nodes.level(node)).as(node).isEqualTo(level);
        }
        steady.forget(others);
        String moved = stopUnderAClientThatMoves(name);
        long begun = System.nanoTime();
        install(name, build, settings);
        nodes.start(name);
        nodes.awaitReady(name);
        long readyMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
        requireEqualTables();
        requireUndisturbed(others);
        System.out.printf(
                "%s %s: ready after %d ms; clients of the others got %d locks, lost none and waited for at most %d ms; its own: %s%n",
                name, how, readyMillis, steady.grants(others), steady.longestWaitMillis(others), moved);
    }

    /**
     * Stops a node, and checks that a library client and the {@code flom} command fail over to another node. Returns
     * the line that the client prints at its new node.
     */
    private String stopUnderAClientThatMoves(String name) {
        try (RunningProcess moving = Jvm.start(elsewhere, MovingClient.class, nodes.addresses(name), "moving")) {
            moving.await("a lock", LIMIT, line -> line.startsWith("held 1"));
            assertThat(nodes.stop(name)).as(() -> nodes.log(name)).isZero();
            String again = moving.await("the kept lock", LIMIT, line -> line.startsWith("kept 1"))
                    .text();
            String[] command = {"-a", nodes.addresses(name), "-r", "command", "--", "echo", "done by", "another"};
            RunningProcess done = Jvm.start(elsewhere, FlomCommand.class, command);
            assertThat(done.awaitEnd(LIMIT)).as(done::text).isZero();
            assertThat(done.text()).contains("done by another");
            assertThat(moving.text().lines()).last().isEqualTo(again);
            return again;
        }
    }

    /** Checks that all nodes list the same long-held locks, and that they issue consecutive values of one sequence. */
    private void requireEqualTables() throws InterruptedException {
        await("the same locks at all nodes").atMost(LIMIT).until(() -> {
            List<List<String>> kept =
                    nodes.names().stream().map(this::keptLocks).toList();
            return kept.get(0).size() == nodes.names().size()
                    && kept.stream().distinct().count() == 1;
        });
        for (String name : nodes.names()) {
            orders++;
            assertThat(resources.take(nodes.socket(name), SEQUENCE)).isEqualTo(Integer.toString(orders));
        }
    }

    private List<String> keptLocks(String node) {
        return nodes.locks(node).stream()
                .filter(line -> line.contains(SteadyClients.KEPT + " "))
                .toList();
    }
}
