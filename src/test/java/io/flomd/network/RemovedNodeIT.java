package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.cluster.ClusterSettings;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests removing nodes from a real cluster over the HTTP API, and adding them again. */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class RemovedNodeIT {
    private static final String TOKEN = "operator-token-of-tests";
    private static final String REMOVED = "removed from the cluster by operator: old disk";
    private static final long LIMIT_SECONDS = 600;

    private Path root;
    private ClusterNodes nodes;

    @BeforeAll
    void startNodes(@TempDir Path folder) {
        root = folder;
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        // Use a long lease, because other tests run in parallel and may stall a node for a while.
        nodes = new ClusterNodes(
                root,
                "--flom.admin.operator-token=" + TOKEN,
                "--flom.server.drain-timeout=1h",
                "--flom.cluster.node-lease=20s");
    }

    @AfterAll
    void stopNodes() throws Exception {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static ConditionFactory awaits() {
        return await().atMost(Duration.ofSeconds(LIMIT_SECONDS)).pollInterval(Duration.ofMillis(100));
    }

    private FlomClient clientOf(String node) {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Unix(nodes.socket(node)))
                .answerTimeout(Duration.ofSeconds(LIMIT_SECONDS))
                .tryTimeout(Duration.ofSeconds(LIMIT_SECONDS))
                .build());
    }

    private String operate(String at, String method, String path) {
        return nodes.curl(at, "/api/v1/cluster" + path, "-X", method, "-H", "Authorization: Bearer " + TOKEN);
    }

    private CompletableFuture<String> remove(String at, String node) {
        return CompletableFuture.supplyAsync(() -> operate(at, "DELETE", "/members/" + node + "?reason=old+disk"));
    }

    private void awaitRemoved(String node) {
        awaits().until(() -> nodes.curl(node, "/actuator/health/readiness").contains(REMOVED));
        assertThat(nodes.curl(node, "/api/v1/cluster")).contains("\"ready\":false", REMOVED);
    }

    @Test
    void drainsNodeBeforeRemovingItAndAllowsAddingItAgain() throws Exception {
        String leader = nodes.leader();
        String removed = nodes.follower();
        String third = nodes.others(leader, removed).get(0);
        CompletableFuture<String> removal;
        try (FlomClient client = clientOf(removed);
                FlomClient other = clientOf(third)) {
            HeldLock held = client.acquire(LockRequest.of("held").waitingForever());
            removal = remove(third, removed);
            awaits().until(() ->
                    nodes.curl(removed, "/actuator/health/readiness").contains("\"draining\":true"));
            assertThat(removal).isNotDone();
            held.release();
            other.acquire(LockRequest.of("held").waitingForever()).release();
        }
        assertThat(removal.get(LIMIT_SECONDS, TimeUnit.SECONDS))
                .contains(leader, third)
                .doesNotContain("\"name\":\"" + removed);
        awaitRemoved(removed);
        assertThat(nodes.stop(removed)).as(() -> nodes.log(removed)).isZero();
        nodes.start(removed);
        awaitRemoved(removed);
        addAgain(removed, third);
    }

    private void addAgain(String removed, String at) throws IOException {
        nodes.stop(removed);
        FileSystemUtils.deleteRecursively(root.resolve(removed));
        nodes.start(removed);
        awaits().until(() -> nodes.curl(removed, "/actuator/health/readiness").contains("an administrator must add"));
        assertThat(operate(
                        at, "PUT", "/members/" + removed + "?reason=back&address=" + ClusterNodes.logAddress(removed)))
                .contains("\"name\":\"" + removed);
        nodes.awaitReady(removed);
    }

    @Test
    void removingKilledNodeReleasesTheLocksOfItsClientsAfterGracePeriod() throws Exception {
        String leader = nodes.leader();
        String removed = nodes.follower();
        FlomClient client = clientOf(removed);
        client.acquire(LockRequest.of("held").waitingForever());
        nodes.kill(removed);
        client.close();
        assertThat(remove(leader, removed).get(LIMIT_SECONDS, TimeUnit.SECONDS))
                .contains("\"name\":\"" + leader)
                .doesNotContain("\"name\":\"" + removed);
        try (FlomClient other = clientOf(leader)) {
            assertThat(other.tryAcquire(LockRequest.of("held").notWaiting()))
                    .as("the lock during the grace period")
                    .isEmpty();
            other.acquire(LockRequest.of("held").waitingAtMost(ClusterSettings.LOSS_GRACE.multipliedBy(2)))
                    .release();
        }
        nodes.start(removed);
        awaitRemoved(removed);
        addAgain(removed, leader);
    }
}
