package io.flomd.network;

import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the cluster reconnects to a node after the node has moved to another host or been partitioned. */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class MovedNodeIT {
    private ClusterNodes nodes;

    @BeforeAll
    void startNodes(@TempDir Path root) {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        nodes = new ClusterNodes(root);
    }

    @AfterAll
    void stopNodes() throws Exception {
        if (nodes != null) {
            nodes.close();
        }
    }

    /**
     * The other nodes must detect the move themselves, because their connections to the old host would take 15 minutes
     * to time out.
     */
    @Test
    void nodeRejoinsWhenItsHostNameResolvesToNewAddress() {
        for (String lost : new String[] {nodes.follower(), nodes.leader()}) {
            nodes.moveHost(lost);
            long begun = System.nanoTime();
            nodes.start(lost);
            nodes.awaitReady(lost);
            System.out.printf(
                    "%s takes clients on another host %d ms after its start%n",
                    lost, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
        }
    }

    @Test
    void nodeAcceptsClientsAgainAfterLongPartition() {
        String away = nodes.follower();
        for (String other : nodes.others(away)) {
            nodes.cut(away, other);
            nodes.cut(other, away);
        }
        Duration cut = Duration.ofSeconds(40);
        await().pollDelay(cut).atMost(cut.multipliedBy(2)).until(() -> true);
        nodes.heal();
        long begun = System.nanoTime();
        nodes.awaitReady(away);
        System.out.printf(
                "%s takes clients %d ms after a cut of %d s%n",
                away, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun), cut.toSeconds());
    }
}
