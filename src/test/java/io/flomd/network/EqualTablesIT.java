package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.ChangedSource.Change;
import io.flomd.testing.SystemRequirements;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes in which a moment and a fault are planted: a node that starts from a snapshot has the table of the others,
 * and one that has another table stops.
 */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // it takes a while until three nodes run
@TestMethodOrder(MethodOrderer.OrderAnnotation.class) // a node that has stopped does not come back
class EqualTablesIT {
    /** Each restarts one node; {@code -Dcluster.rounds=20} for a long run. */
    private static final int ROUNDS = Integer.getInteger("cluster.rounds", 1);
    /** More than one command takes up. */
    private static final int WAITS = 1_000;

    private static final int EXCLUSIVE = 5;
    private static final int BROKEN = 70;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern ONE_TABLE = Pattern.compile("(?m)^flom_cluster_tables(?:\\{[^}]*})? 1\\.0$");

    private static final String HIT = "the last wait for what exists has ended";
    private static final String CHANGED = "one bit of this table is another one";
    /** The name of a file; the first node that sees it removes it and changes its table. */
    private static final String FAULT = "planted.fault";

    private static final List<Change> PLANTED = List.of(
            new Change("src/main/java/io/flomd/table/CreationWaits.java", "cancel", "forget", """
                    $;
                    io.flomd.resource.ResourceName key = wait.request.resource().resource();
                    if (table.resources.contains(key) && !awaited.containsKey(key)) {
                        System.out.println("%s");
                        System.setProperty("is.hit", "true");
                    }
                    """.formatted(HIT)),
            new Change("src/main/java/io/flomd/table/LockTable.java", "apply", "accept", """
                    if (new java.io.File(System.getProperty("%s")).delete()) {
                        System.out.println("%s");
                        state.nextToken ^= 1;
                    }
                    $""".formatted(FAULT, CHANGED)),
            new Change(
                    "src/main/java/io/flomd/raft/SnapshotManager.java",
                    "offer",
                    "max",
                    "(Boolean.parseBoolean(System.clearProperty(\"is.hit\")) ? 0 : Long.MAX_VALUE)"));

    private Path fault;
    private ClusterNodes nodes;

    @BeforeAll
    void startNodes(@TempDir Path root) {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl");
        fault = root.resolve("fault");
        List<String> build = new ArrayList<>(List.of("-D" + FAULT + "=" + fault));
        build.addAll(OtherBuilds.changed("planted", "with plants", PLANTED));
        nodes = new ClusterNodes(
                root,
                build,
                "--flom.cluster.node-lease=20s",
                "--flom.cluster.check-interval=1s",
                "--flom.locking.max-locks-per-session=10000");
    }

    @AfterAll
    void stopNodes() throws Exception {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static ConditionFactory awaits(String what) {
        return await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(200));
    }

    /**
     * A client that awaits more of a resource than a command takes up goes just when the resource comes, and all nodes
     * make a snapshot at that entry.
     */
    @Test
    @Order(1)
    void aNodeThatStartsFromASnapshotHasTheTableOfTheOthers() {
        for (int round = 0; round < ROUNDS; round++) {
            String name = nodes.names().get(round % nodes.names().size());
            int before = hits(name);
            String prefix = "/r" + round + "n";
            Path server = nodes.socket(nodes.others(name).get(0));
            AtomicInteger tries = new AtomicInteger();
            // A busy node may have taken up all waits before it sees that their client is gone.
            awaits("the moment").until(() -> {
                boolean isHit = hits(name) > before;
                if (!isHit) {
                    leaveWhenItComes(server, prefix + tries.incrementAndGet());
                }
                return isHit;
            });
            awaits("a snapshot").until(() -> {
                String log = nodes.log(name);
                return log.lastIndexOf("a snapshot of") > log.lastIndexOf(HIT);
            });
            nodes.kill(name);
            nodes.start(name);
            nodes.awaitReady(name);
            awaits("one table at all nodes")
                    .until(() -> ONE_TABLE
                            .matcher(nodes.ask(name, "/actuator/prometheus"))
                            .find());
        }
        System.out.printf("%d nodes started from a snapshot of just that entry, and all tables were equal%n", ROUNDS);
    }

    private int hits(String name) {
        return nodes.log(name).split(HIT, -1).length - 1;
    }

    /** A client awaits many paths below a name, creates it, and is gone at once. */
    private static void leaveWhenItComes(Path socket, String name) throws IOException {
        try (SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            for (int i = 0; i < WAITS; i++) {
                ask(client, name + "/" + i, false);
                assertThat(client.read(ByteBuffer.allocate(1_024))).isPositive();
            }
            ask(client, name, true);
        }
    }

    private static void ask(SocketChannel server, String name, boolean mayCreate) throws IOException {
        ByteBuffer message = ByteBuffer.wrap(MessageWriter.encode(
                new FlomMessage.LockRequest(null, name, EXCLUSIVE, true, 0, mayCreate, 60_000, false)));
        while (message.hasRemaining()) {
            server.write(message);
        }
    }

    @Test
    @Order(2)
    void aNodeWithAnotherTableStopsAndStaysAway() throws IOException {
        Files.createFile(fault);
        awaits("the fault").until(() -> !changed().isEmpty());
        String other = changed().get(0);
        assertThat(nodes.awaitEnd(other)).as(() -> nodes.log(other)).isEqualTo(BROKEN);
        assertThat(nodes.log(other)).contains("this node cannot go on, because its lock table is another one");
        nodes.start(other);
        assertThat(nodes.awaitEnd(other)).as(() -> nodes.log(other)).isNotZero();
        assertThat(nodes.log(other)).contains("this node has stopped, because its lock table is another one");
        nodes.others(other).forEach(nodes::awaitReady);
        System.out.printf("%s had another table and stopped%n", other);
    }

    /** The nodes in whose table a bit was changed. */
    private List<String> changed() {
        return nodes.names().stream()
                .filter(name -> nodes.log(name).contains(CHANGED))
                .toList();
    }
}
