package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.EngineClock;
import io.flomd.raft.NodeAddress;
import io.flomd.raft.NodeSettings;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.LiveFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** An {@link EngineNode} on a {@link FailingDisk}. It is restarted if a failure of that disk ends it. */
final class SupervisedNode {
    private static final int SNAPSHOT_BYTES = 4_096;
    private static final LockLimits LIMITS = LockLimits.INITIAL.with(TableLimit.LEASES, 1_000);
    private static final Duration NODE_LEASE = Duration.ofSeconds(10);

    /** How long a lasting failure goes on if the node survives it. */
    private static final Duration FAILURE = Duration.ofSeconds(1);

    private final Path folder;
    private final NodeAddress address;
    private final List<NodeAddress> members;
    private FailingDisk disk;
    private @Nullable EngineNode process;
    private long healthyNanos;

    SupervisedNode(Path folder, NodeAddress address, List<NodeAddress> members) throws IOException {
        this.folder = folder;
        this.address = address;
        this.members = members;
        this.disk = FailingDisk.in(folder);
    }

    /** Returns a node with the address of this stopped one, and a copy of its disk. */
    SupervisedNode copy() throws IOException {
        SupervisedNode copy = new SupervisedNode(folder, address, members);
        copy.disk = disk.copyTo(folder);
        return copy;
    }

    FailingDisk disk() {
        return disk;
    }

    /** Returns the node if it accepts clients, and null otherwise. */
    @Nullable
    EngineNode ready() {
        return process != null && process.isReady() && !disk.isFrozen() ? process : null;
    }

    void start() throws IOException {
        NodeSettings settings = new NodeSettings(
                address.name(),
                members,
                disk.path(),
                true,
                "127.0.0.1",
                address.port(),
                Duration.ofMillis(members.size() == 1 ? 300 : 1_500),
                Duration.ofSeconds(10),
                SNAPSHOT_BYTES,
                new NodeSettings.Release("of the test", LockTable.NEWEST_LEVEL));
        try {
            process = new EngineNode(settings, EngineClock.WALL, NODE_LEASE, LIMITS, null, LockTable.NEWEST_LEVEL);
            healthyNanos = System.nanoTime();
        } catch (IOException e) {
            restartAfter("a refused start: " + e);
        }
    }

    /** Does the work of systemd, and ends a failure that has lasted long enough. */
    void supervise() throws IOException {
        if (process != null && (process.fatalError() != null || disk.isFrozen())) {
            restartAfter("a fatal error: " + process.fatalError());
        } else if (!disk.hasFailed()) {
            healthyNanos = System.nanoTime();
        } else if (System.nanoTime() - healthyNanos > FAILURE.toNanos()) {
            disk.repair();
        }
    }

    private void restartAfter(String end) throws IOException {
        assertThat(disk.hasFailed())
                .withFailMessage("%s has a working disk, but ended with %s", address, end)
                .isTrue();
        kill();
        start();
    }

    /** Stops the node without letting it write anything more. */
    void kill() throws IOException {
        disk.freeze();
        if (process != null) {
            process.close();
            process = null;
        }
        disk = disk.copyTo(folder);
    }

    /** Returns the first index of each log file. */
    LongStream logFiles() {
        return files().stream()
                .filter(name -> name.startsWith("log_"))
                .mapToLong(name -> Long.parseLong(name.replaceAll("^\\D+|-.*", "")));
    }

    private List<String> files() {
        return LiveFolder.all(disk.path()).stream()
                .map(file -> file.getFileName().toString())
                .toList();
    }

    @Override
    public String toString() {
        return address.name() + " ("
                + (process == null ? "down" : process.engine.status().unready()) + ") with " + files();
    }
}
