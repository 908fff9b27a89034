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
 * Tests real nodes that were built with injected code. A node that restarts from a snapshot must have the same table as
 * the others, and a node whose table differs must stop.
 */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
@TestMethodOrder(MethodOrderer.OrderAnnotation.class) // the last test stops a node permanently
class ReplicaConsistencyIT {
    /** The number of rounds, each of which restarts one node. Use {@code -Dcluster.rounds=20} for a long run. */
    private static final int ROUNDS = Integer.getInteger("cluster.rounds", 1);
    /**
     * The number of waiting requests. The planted table processes one in each command, so a node has this many commands
     * in which to notice the disconnect.
     */
    private static final int WAITS = 200;

    private static final int EXCLUSIVE = 5;
    private static final int FATAL_ERROR_STATUS = 70;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Pattern ONE_TABLE = Pattern.compile("(?m)^flom_cluster_tables(?:\\{[^}]*})? 1\\.0$");

    private static final String HIT = "the last wait for what exists has ended";
    private static final String CHANGED = "one bit of this table is another one";
    /**
     * The system property that names a trigger file. The first node that sees the file deletes it and corrupts its own
     * table.
     */
    private static final String FAULT = "planted.fault";

    private static final List<Change> PLANTED = List.of(
            Change.value("src/main/java/io/flomd/table/LockTable.java", "MAX_SERVED_PER_COMMAND", 1),
            Change.none("src/main/java/io/flomd/table/ApplyContext.java"),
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
                    "src/main/java/io/flomd/raft/storage/SnapshotManager.java",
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
     * A client has so many requests waiting for a resource to be created that the table needs several commands to
     * process them. The client disconnects just as the resource is created, and all nodes take a snapshot at exactly
     * that log entry.
     */
    @Test
    @Order(1)
    void lockTablesStayEqualAfterNodeRestartsFromSnapshot() {
        for (int round = 0; round < ROUNDS; round++) {
            String name = nodes.names().get(round % nodes.names().size());
            int before = hits(name);
            String prefix = "/r" + round + "n";
            Path server = nodes.socket(nodes.others(name).get(0));
            AtomicInteger tries = new AtomicInteger();
            // Retry, because a busy node may process all waiting requests before it notices the disconnect.
            awaits("the moment").until(() -> {
                boolean isHit = hits(name) > before;
                if (!isHit) {
                    leaveWhenItComes(server, prefix + tries.incrementAndGet());
                }
                return isHit;
            });
            System.out.printf("%s reached the moment in attempt %d%n", name, tries.get());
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

    /**
     * Sends many requests that wait for paths below {@code name} to be created. Then creates the resource {@code name}
     * and disconnects immediately.
     */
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
    void nodeWithDivergentTableStopsAndRefusesToRestart() throws IOException {
        Files.createFile(fault);
        awaits("the fault").until(() -> !changed().isEmpty());
        String other = changed().get(0);
        assertThat(nodes.awaitEnd(other)).as(() -> nodes.log(other)).isEqualTo(FATAL_ERROR_STATUS);
        assertThat(nodes.log(other)).contains("this node cannot continue, because its lock table differs");
        nodes.start(other);
        assertThat(nodes.awaitEnd(other)).as(() -> nodes.log(other)).isNotZero();
        assertThat(nodes.log(other)).contains("this node has stopped, because its lock table differs");
        nodes.others(other).forEach(nodes::awaitReady);
        System.out.printf("%s had another table and stopped%n", other);
    }

    /** Returns the nodes whose table has been corrupted. */
    private List<String> changed() {
        return nodes.names().stream()
                .filter(name -> nodes.log(name).contains(CHANGED))
                .toList();
    }
}
