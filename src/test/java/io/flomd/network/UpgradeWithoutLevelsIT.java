package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.table.LockTable;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the upgrade from release 0.2, which has no table levels. Nodes of that release must never share a log with
 * current nodes. Their data must survive when all nodes are stopped and upgraded together.
 */
@Tag("system")
@Tag("release")
class UpgradeWithoutLevelsIT {
    private static final String WITHOUT_LEVELS = "b0aaaf1";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** A long lease, because other tests run in parallel and may stall a node for a while. */
    private static final String LEASE = "--flom.cluster.node-lease=20s";

    private static final String ADVICE =
            "stays unchanged until a majority of the nodes is upgraded; stop all nodes, then start them all with flomd ";
    private static final String SEQUENCE = "_s_orders[1]";
    private static final List<String> UNUSED = List.of("simple", "units[5]", "/data/customers/7", "red.green");

    @TempDir
    private Path root;

    private final KnownResources resources = new KnownResources(0);
    private ClusterNodes nodes;
    private SteadyClients clients;
    private int orders;

    @BeforeEach
    void startNodes() throws InterruptedException {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        nodes = new ClusterNodes(root, OtherBuilds.earlier(WITHOUT_LEVELS), LEASE);
        clients = new SteadyClients(nodes, 2, Duration.ofMillis(100));
        for (String name : UNUSED) {
            resources.create(nodes.socket("n1"), name);
        }
        resources.create(nodes.socket("n1"), SEQUENCE);
        orders = 1;
    }

    @AfterEach
    void stopNodes() throws Exception {
        if (clients != null) {
            clients.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void upgradedNodeDoesNotJoinUntilOtherNodesAreUpgraded() throws Exception {
        takeOrdersAt(nodes.names());
        oneAloneStaysAway("n3", List.of("n1", "n2"));
        nodes.install("n3", OtherBuilds.earlier(WITHOUT_LEVELS), LEASE);
        nodes.start("n3");
        nodes.awaitReady("n3");
        takeOrdersAt(List.of("n3"));

        clients.close();
        for (String name : nodes.names()) {
            assertThat(nodes.stop(name)).as(() -> nodes.log(name)).isZero();
            nodes.install(name, PackagedService.arguments(), LEASE);
        }
        nodes.names().forEach(nodes::start);
        nodes.names().forEach(nodes::awaitReady);
        takeOrdersAt(nodes.names());
        for (String name : UNUSED) {
            for (String node : nodes.names()) {
                assertThat(resources.take(nodes.socket(node), name)).as(name).isNotNull();
            }
        }
        for (String node : nodes.names()) {
            assertThat(nodes.level(node)).isEqualTo(LockTable.NEWEST_LEVEL);
        }
        await("the same locks at all nodes").atMost(LIMIT).until(() -> {
            List<List<String>> locks = nodes.names().stream().map(nodes::locks).toList();
            return locks.get(0).size() > UNUSED.size()
                    && locks.stream().distinct().count() == 1;
        });
    }

    /** Checks that the nodes issue consecutive values of one sequence. */
    private void takeOrdersAt(List<String> names) throws InterruptedException {
        for (String name : names) {
            orders++;
            assertThat(resources.take(nodes.socket(name), SEQUENCE)).isEqualTo(Integer.toString(orders));
        }
    }

    private void oneAloneStaysAway(String alone, List<String> others) throws InterruptedException {
        assertThat(nodes.stop(alone)).as(() -> nodes.log(alone)).isZero();
        clients.forget(others);
        Map<String, Integer> disk = files(nodes.directory(alone));
        nodes.install(alone, PackagedService.arguments(), LEASE);
        nodes.start(alone);
        awaitAnswer(alone, "/api/v1/cluster", "\"ready\":false,\"unready\":\"[^\"]*" + ADVICE);
        awaitAnswer(alone, "/actuator/health/readiness", ADVICE);
        takeOrdersAt(others);
        nodes.stop(alone);
        Map<String, Integer> after = files(nodes.directory(alone));
        // Every start notes the boot of its host. The earlier release ignores these files, as its return shows.
        after.keySet().removeAll(Set.of("node.boots", "node.boots-seal"));
        assertThat(after).isEqualTo(disk);
        await("locks for all clients of " + others).atMost(LIMIT).until(() -> clients.fewestGrants(others) > 0);
        assertThat(clients.failures(others)).isEmpty();
    }

    private void awaitAnswer(String node, String path, String pattern) {
        await(path + " to say what to do")
                .atMost(LIMIT)
                .until(() ->
                        Pattern.compile(pattern).matcher(nodes.ask(node, path)).find());
    }

    /** Returns a checksum for each file below a folder, and 0 for each subfolder. */
    private static Map<String, Integer> files(Path folder) {
        Map<String, Integer> files = new TreeMap<>();
        try (Stream<Path> found = Files.walk(folder)) {
            for (Path file : found.toList()) {
                files.put(
                        folder.relativize(file).toString(),
                        Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return files;
    }
}
