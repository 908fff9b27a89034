package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.FlomCommand;
import io.flomd.table.LockTable;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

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
    /** The exit status of flomd after a fatal error. */
    private static final int FATAL_ERROR_STATUS = 70;

    private static final String TOKEN = "operator-token-of-tests";

    /** Long timeouts, because other tests run in parallel and may stall a node for a while. */
    private static final String[] PATIENT = {
        "--flom.cluster.node-lease=20s", "--flom.cluster.election-timeout=5s", "--flom.admin.operator-token=" + TOKEN
    };

    private static final String HELD = "--flom.cluster.max-level=" + LockTable.NEWEST_LEVEL;
    private static final String SEQUENCE = "_s_orders[1]";
    private static final int LEVEL_OF_PROMISES = 6;
    private static final String RELEASE_OF_LEVEL_2 = "3db6ca8";
    private static final String RELEASE_OF_LEVEL_3 = "a51e15c";
    private static final String RELEASE_OF_LEVEL_4 = "14b7b1b";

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

    @Test
    void keepsLeasedLocksDuringRollingUpgrade() throws InterruptedException {
        startNodes(OtherBuilds.earlier(RELEASE_OF_LEVEL_2));
        level = nodes.level("n1");
        assertThat(level).isLessThan(LockTable.NEWEST_LEVEL);
        List<RunningProcess> leased = startLeaseHolders();
        for (String name : nodes.names()) {
            restart("upgraded from level 2", name, present);
            if (!name.equals("n3")) {
                assertThat(commandWithPriority(name)).contains("an upgrade is in progress");
            }
        }
        awaitLevel(LockTable.NEWEST_LEVEL);
        assertThat(commandWithPriority("n1")).contains("done before others");
        requireEqualTables();
        requireLeasesKept(leased);
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    /** A release must be able to read what the current build writes at the table level of that release. */
    @ParameterizedTest
    @ValueSource(strings = {RELEASE_OF_LEVEL_4, Releases.OF_TABLE_LEVEL_5, Releases.LATEST})
    void keepsLeasedLocksDuringUpgradeAndRollback(String release) throws InterruptedException {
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

    @Test
    void allowsMembershipChangesAfterUpgradeFromReleaseWithoutMemberIds() throws Exception {
        List<String> old = OtherBuilds.earlier(RELEASE_OF_LEVEL_3);
        startNodes(old);
        level = nodes.level("n1");
        assertThat(askAsLease("n1", "before", "/locks/1", "-dttl=1h", "-dresource=/leased"))
                .contains("held");
        String[] several = {"-dttl=1h", "-dresource=/one", "-dresource=/two", "-dwait=1h", "-dpoll=0"};
        assertThat(askAsLease("n1", "holder", "/locks/1", several)).contains("held");
        assertThat(askAsLease("n2", "waiter", "/locks/1", several)).contains("waiting");
        restart("upgraded from level 3", "n1", present);
        assertThat(commandWithSeveralLocks("n1")).contains("done with both");
        assertThat(commandWithSeveralLocks("n1", "--hold=1h")).contains("with a maximum hold time");
        restart("downgraded again", "n1", old);
        for (String name : nodes.names()) {
            restart("upgraded from level 3", name, present);
        }
        awaitLevel(LockTable.NEWEST_LEVEL);
        assertThat(commandWithSeveralLocks("n1", "--hold=1h")).contains("done with both");
        assertThat(askAsLease("n3", "holder", "/locks/1", several)).contains("held");
        assertThat(askAsLease("n3", "waiter", "/locks/1", several)).contains("waiting");
        assertThat(askAsLease("n3", "holder", "/locks/1", "-XDELETE")).contains("free");
        assertThat(askAsLease("n1", "waiter", "/locks/1", several)).contains("held");
        assertThat(nodes.report("n1")).contains("\"id\":\"n1\"", "\"id\":\"n2\"", "\"id\":\"n3\"");

        operate("n1", "PUT", "/leader?node=n1&reason=test");
        steady.forget(List.of("n1"));
        replace("n3");
        assertThat(nodes.report("n1")).contains("\"id\":\"n2\"", "\"id\":\"n3@");
        operate("n3", "DELETE", "/members/n2?reason=test");
        await().atMost(LIMIT).until(() -> nodes.report("n2").contains("removed from the cluster by operator: test"));
        requireUndisturbed(List.of("n1"));
        assertThat(askAsLease("n3", "before", "")).contains("ttlMillis");
        assertThat(history.faults((earlier, later) -> false)).isEmpty();

        nodes.kill("n3");
        nodes.kill("n1");
        Files.createFile(nodes.directory("n1").resolve("continue-alone"));
        nodes.start("n1");
        nodes.awaitReady("n1");
        nodes.start("n3");
        await().atMost(LIMIT).until(() -> nodes.report("n3").contains("by a recovery without this node"));
        replace("n2");
        replace("n3");
        assertThat(askAsLease("n2", "before", "")).contains("lease-over");
        assertThat(askAsLease("n3", "after", "/locks/1", "-dttl=1h", "-dresource=/leased"))
                .contains("busy");
        assertThat(resources.take(nodes.socket("n3"), SEQUENCE)).isEqualTo(Integer.toString(orders + 1));
    }

    /** The replacement must work even though members that run release 0.4 mistake the new member's id for its name. */
    @Test
    void nodeCanBeReplacedWhileAnotherStillRunsReleaseWithoutMemberIds() throws Exception {
        startNodes(OtherBuilds.earlier(RELEASE_OF_LEVEL_3));
        level = nodes.level("n1");
        restart("upgraded from level 3", "n1", present);
        operate("n1", "PUT", "/leader?node=n1&reason=test");
        install("n3", present);
        replace("n3");

        // Send this request to n1, because only an upgraded leader can look up the new member by its name.
        operate("n1", "PUT", "/leader?node=n3&reason=test");

        // Stop n1, so that the majority consists of the new member n3 and of n2, which runs the old release. Each of
        // the two must be able to be the leader.
        nodes.stop("n1");
        for (String leader : List.of("n3", "n2")) {
            await().atMost(LIMIT)
                    .until(() -> nodes.report("n3").contains("\"leader\":\"" + leader + '"')
                            || change("n3", "PUT", "/leader?node=" + leader + "&reason=test")
                                    .contains("\"members\""));
            for (String name : List.of("n2", "n3")) {
                nodes.awaitReady(name);
                assertThat(resources.take(nodes.socket(name), SEQUENCE)).isEqualTo(Integer.toString(++orders));
            }
        }
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    /** Empties a node's data directory, and asks n1 to add the node again. */
    private void replace(String name) throws IOException {
        nodes.stop(name);
        FileSystemUtils.deleteRecursively(nodes.directory(name));
        nodes.start(name);
        await().atMost(LIMIT).until(() -> nodes.report(name).contains("; an administrator "));
        operate("n1", "PUT", "/members/" + name + "?reason=test&address=" + ClusterNodes.logAddress(name));
        nodes.awaitReady(name);
    }

    private void operate(String at, String method, String path) {
        assertThat(change(at, method, path)).contains("\"members\"");
    }

    private String change(String at, String method, String path) {
        return nodes.curl(at, "/api/v1/cluster" + path, "-X", method, "-HAuthorization: Bearer " + TOKEN);
    }

    /** Sends a PUT request for the lease with this name. */
    private String askAsLease(String at, String lease, String path, String... parameters) {
        List<String> options =
                new ArrayList<>(List.of("-XPUT", "-HFlom-Lease: 3f0c6c52-7f0a-4a52-9d70-5f5c6a0b-" + lease));
        options.addAll(List.of(parameters));
        return nodes.curl(at, "/api/v1/lease" + path, options.toArray(String[]::new));
    }

    private void awaitLevel(int wanted) {
        await("level " + wanted)
                .atMost(LIMIT)
                .until(() -> nodes.names().stream().allMatch(name -> nodes.level(name) == wanted));
    }

    private void requireThatRollbackFails(String name) {
        List<String> others = nodes.others(name);
        steady.forget(others);
        nodes.stop(name);
        install(name, present);
        nodes.start(name);
        assertThat(nodes.awaitEnd(name)).as(() -> nodes.log(name)).isEqualTo(FATAL_ERROR_STATUS);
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
     * the line that the client prints at its new node. It keeps its lock only if the table level has promises.
     */
    private String stopUnderAClientThatMoves(String name) {
        try (RunningProcess moving = Jvm.start(elsewhere, MovingClient.class, nodes.addresses(name), "moving")) {
            moving.await("a lock", LIMIT, line -> line.startsWith("held 1"));
            assertThat(nodes.stop(name)).as(() -> nodes.log(name)).isZero();
            String expected = level >= LEVEL_OF_PROMISES ? "kept 1" : "held 2";
            String again = moving.await(expected, LIMIT, line -> line.startsWith(expected))
                    .text();
            String[] command = {"-a", nodes.addresses(name), "-r", "command", "--", "echo", "done by", "another"};
            RunningProcess done = Jvm.start(elsewhere, FlomCommand.class, command);
            assertThat(done.awaitEnd(LIMIT)).as(done::text).isZero();
            assertThat(done.text()).contains("done by another");
            assertThat(moving.text().lines()).last().isEqualTo(again);
            return again;
        }
    }

    /** Returns the output of a command whose request has an option that table level 2 does not know. */
    private String commandWithPriority(String node) {
        String[] command = {
            "-a", nodes.addresses(node), "-r", "urgent", "--priority=1", "--", "echo", "done before others"
        };
        RunningProcess done = Jvm.start(elsewhere, FlomCommand.class, command);
        done.awaitEnd(LIMIT);
        return done.text();
    }

    private String commandWithSeveralLocks(String node, String... options) {
        List<String> command = new ArrayList<>(List.of("-a", nodes.addresses(node), "-r", "/from", "-r", "/to"));
        command.addAll(List.of(options));
        command.addAll(List.of("--", "echo", "done with both"));
        RunningProcess done = Jvm.start(elsewhere, FlomCommand.class, command.toArray(String[]::new));
        done.awaitEnd(LIMIT);
        return done.text();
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
