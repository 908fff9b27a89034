package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.table.LockTable;
import io.flomd.table.TableRules;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests the upgrade of clusters whose table level is too low for a rolling upgrade. All their nodes must stop. */
@Tag("system")
@Tag("release")
class OneStepUpgradeIT {
    private static final String WITHOUT_MEMBER_IDS = "a51e15c";
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TOKEN = "operator-token-of-tests";
    private static final String SEQUENCE = "_s_orders[1]";
    private static final int FATAL_ERROR_STATUS = 70;

    /** Long timeouts, because other tests run in parallel and may stall a node for a while. */
    private static final String[] PATIENT = {
        "--flom.cluster.node-lease=20s", "--flom.cluster.election-timeout=5s", "--flom.admin.operator-token=" + TOKEN
    };

    @TempDir
    private Path root;

    private final KnownResources resources = new KnownResources(0);
    private ClusterNodes nodes;
    private int orders;

    @AfterEach
    void stopNodes() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void upgradedNodeNamesTheStepAndServesNobodyWhileOldNodesAreRunning() throws InterruptedException {
        startHeldBelowServedLevel();
        for (String name : List.of("n1", "n2")) {
            nodes.stop(name);
            upgrade(name);
            await().atMost(LIMIT).until(() -> nodes.log(name).contains("this node does not accept clients"));
            assertThat(nodes.ask(name, "/actuator/health/readiness"))
                    .contains("DOWN", "n3 did not allow that level", "stop all nodes, then start them all with flomd");
            assertThat(askAsLease(name, "other", "/locks/1", "-dttl=1h", "-dresource=/free"))
                    .contains("not-ready");
            operate("n3", "PUT", "/leader?node=" + name + "&reason=test");
            takeOrderAt("n3");
        }
        assertThat(nodes.level("n1")).isEqualTo(TableRules.LOWEST_SERVED_LEVEL - 1);

        nodes.stop("n3");
        upgrade("n3");

        requireWholeData(nodes.names());
    }

    @Test
    void upgradeDoesNotWaitForDeadMember() throws InterruptedException {
        startHeldBelowServedLevel();
        nodes.kill("n3");
        List<String> survivors = nodes.others("n3");
        survivors.forEach(nodes::stop);

        survivors.forEach(this::upgrade);

        requireWholeData(survivors);
        assertThat(nodes.level("n1")).isEqualTo(TableRules.LOWEST_SERVED_LEVEL);
        await("a snapshot after the rise").atMost(LIMIT).until(() -> hasSnapshot("n1") && hasSnapshot("n2"));
        upgrade("n3");
        requireWholeData(nodes.names());
        await().atMost(LIMIT).until(() -> nodes.level("n1") == LockTable.NEWEST_LEVEL);
    }

    @Test
    void membersWithoutIdsCanBeReplacedAfterUpgrade() throws Exception {
        start(OtherBuilds.earlier(WITHOUT_MEMBER_IDS), PATIENT);
        nodes.names().forEach(nodes::kill);
        nodes.others("n3").forEach(this::upgrade);
        requireWholeData(nodes.others("n3"));
        nodes.start("n3");
        assertThat(nodes.awaitEnd("n3")).as(() -> nodes.log("n3")).isEqualTo(FATAL_ERROR_STATUS);
        assertThat(nodes.log("n3")).contains("start this node with flomd");
        assertThat(nodes.report("n1")).contains("\"id\":\"n1\"", "\"id\":\"n2\"", "\"id\":\"n3\"");

        operate("n1", "PUT", "/leader?node=n1&reason=test");
        replace("n3");
        assertThat(nodes.report("n1")).contains("\"id\":\"n2\"", "\"id\":\"n3@");
        operate("n3", "DELETE", "/members/n2?reason=test");
        await().atMost(LIMIT).until(() -> nodes.report("n2").contains("removed from the cluster by operator: test"));
        requireWholeData(nodes.others("n2"));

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
        takeOrderAt("n3");
    }

    /** The latest release, held at a table level, writes and announces the same as the release of that level. */
    private void startHeldBelowServedLevel() throws InterruptedException {
        String held = "--flom.cluster.max-level=" + (TableRules.LOWEST_SERVED_LEVEL - 1);
        start(
                OtherBuilds.earlier(Releases.LATEST),
                Stream.concat(Stream.of(PATIENT), Stream.of(held)).toArray(String[]::new));
    }

    private void start(List<String> build, String... settings) throws InterruptedException {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        nodes = new ClusterNodes(root, build, settings);
        resources.create(nodes.socket("n1"), SEQUENCE);
        orders = 1;
        assertThat(askAsLease("n1", "before", "/locks/1", "-dttl=1h", "-dresource=/leased"))
                .contains("held");
    }

    private void upgrade(String name) {
        // No job runs, so a recovery need not wait for the grace time.
        String[] settings = Stream.concat(Stream.of(PATIENT), Stream.of("--flom.cluster.restart-grace=0s"))
                .toArray(String[]::new);
        nodes.install(name, PackagedService.arguments(), settings);
        nodes.start(name);
    }

    private void requireWholeData(List<String> names) throws InterruptedException {
        for (String name : names) {
            nodes.awaitReady(name);
            assertThat(askAsLease(name, "before", "/locks/1", "-dresource=/leased"))
                    .contains("held");
            assertThat(KnownResources.isBusy(nodes.socket(name), "/leased")).isTrue();
            takeOrderAt(name);
        }
    }

    private void takeOrderAt(String name) throws InterruptedException {
        orders++;
        assertThat(resources.take(nodes.socket(name), SEQUENCE)).isEqualTo(Integer.toString(orders));
    }

    private boolean hasSnapshot(String name) throws IOException {
        try (Stream<Path> files = Files.walk(nodes.directory(name))) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith("snapshot."));
        }
    }

    /** Empties a node's data directory, and asks n1 to add the node again. */
    private void replace(String name) throws IOException {
        if (nodes.isRunning(name)) {
            nodes.stop(name);
        }
        FileSystemUtils.deleteRecursively(nodes.directory(name));
        upgrade(name);
        await().atMost(LIMIT).until(() -> nodes.report(name).contains("; an administrator "));
        operate("n1", "PUT", "/members/" + name + "?reason=test&address=" + ClusterNodes.logAddress(name));
        nodes.awaitReady(name);
    }

    private void operate(String at, String method, String path) {
        assertThat(nodes.curl(at, "/api/v1/cluster" + path, "-X", method, "-HAuthorization: Bearer " + TOKEN))
                .contains("\"members\"");
    }

    /** Sends a PUT request for the lease with this name. */
    private String askAsLease(String at, String lease, String path, String... parameters) {
        List<String> options =
                new ArrayList<>(List.of("-XPUT", "-HFlom-Lease: 3f0c6c52-7f0a-4a52-9d70-5f5c6a0b-" + lease));
        options.addAll(List.of(parameters));
        return nodes.curl(at, "/api/v1/lease" + path, options.toArray(String[]::new));
    }
}
