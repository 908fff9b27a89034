package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests three real nodes under load when the disk of one node is full or fails. That node must exit, log the reason and
 * be able to rejoin, while the others keep serving clients.
 */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class ClusterDisksIT {
    /** Whether each fault is injected into both the leader and a follower. {@code -Dcluster.rounds=2} turns this on. */
    private static final boolean BOTH = Integer.getInteger("cluster.rounds", 1) > 1;

    private static final int CLIENTS_PER_NODE = 4;
    /**
     * How long a client holds the lock. With a shorter time, the clients would leave no CPU for a node that is
     * starting.
     */
    private static final Duration HOLD = Duration.ofMillis(5);

    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** The exit status of flomd after a fatal error. */
    private static final int FATAL_ERROR_STATUS = 70;

    private Path root;

    private ClusterNodes nodes;
    private LockWorkers workers;
    private final LockHistory history = new LockHistory();

    @BeforeAll
    void startNodes(@TempDir Path folder) throws IOException {
        root = folder;
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl", "mount", "strace");
        for (int i = 1; i <= 3; i++) {
            Path disk = Files.createDirectory(root.resolve("n" + i));
            Commands.run(List.of("mount", "-t", "tmpfs", "-o", "size=40m", "flomd-test", disk.toString()));
        }
        // Ratis preallocates each log file and notices a full disk only when it needs more space. Small files make that
        // happen sooner.
        nodes = new ClusterNodes(root, "--flom.cluster.snapshot-bytes=262144");
        workers = new LockWorkers(nodes, CLIENTS_PER_NODE, HOLD, history);
    }

    @AfterAll
    void stopNodes() throws Exception {
        if (workers != null) {
            workers.close();
        }
        if (nodes != null) {
            nodes.close();
        }
        for (int i = 1; i <= 3; i++) {
            Commands.attempt(List.of("umount", root.resolve("n" + i).toString()));
        }
    }

    @Test
    void exitsWhenDiskIsFullAndRejoinsAfterSpaceIsFreed() throws IOException {
        for (String full : BOTH ? List.of(nodes.follower(), nodes.leader()) : List.of(nodes.leader())) {
            Path filler = root.resolve(full).resolve("filler");
            fill(filler);
            awaitItsEnd(full);
            assertThat(nodes.log(full)).contains("No space left on device");
            Files.delete(filler);
            comeBack(full);
        }
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    private static void fill(Path file) throws IOException {
        byte[] some = new byte[1 << 12];
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(some);
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left");
        }
    }

    @Test
    void nodeExitsWhenFsyncFails() {
        for (String failing : BOTH ? List.of(nodes.follower(), nodes.leader()) : List.of(nodes.follower())) {
            try (RunningProcess faults = RunningProcess.start(
                    "strace",
                    List.of(
                            "strace",
                            "-f",
                            "-qq",
                            "-e",
                            "trace=fsync,fdatasync",
                            "-e",
                            "inject=fsync,fdatasync:error=EIO",
                            "-p",
                            Long.toString(nodes.pid(failing))))) {
                awaitItsEnd(failing);
                assertThat(faults.text()).contains("INJECTED");
            }
            assertThat(nodes.log(failing)).contains("Input/output error");
            comeBack(failing);
        }
        assertThat(history.faults((earlier, later) -> false)).isEmpty();
    }

    /** Waits until the node exits with a fatal error, and checks that the other nodes still grant locks. */
    private void awaitItsEnd(String broken) {
        assertThat(nodes.awaitEnd(broken)).as(() -> nodes.log(broken)).isEqualTo(FATAL_ERROR_STATUS);
        assertThat(nodes.log(broken)).contains("fatal error, exiting with status 70");
        nodes.others(broken).forEach(this::awaitGrant);
    }

    private void comeBack(String name) {
        nodes.start(name);
        nodes.awaitReady(name);
        awaitGrant(name);
    }

    private void awaitGrant(String node) {
        long since = System.nanoTime();
        await("a grant at " + node).atMost(LIMIT).until(() -> workers.lastGrantNanos(List.of(node)) > since);
    }
}
