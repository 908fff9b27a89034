package io.flomd.network;

import io.flomd.raft.NodeAddress;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;

/** A simulated host with a disk, a clock and the settings of one node. The node may be running or stopped. */
final class ClusterHost {

    /** The name of the host. Several hosts can have the same node name. */
    final String hostName;

    final String name;
    final Path disk;
    private final SplitNetwork network;

    NodeAddress address;

    /** Value of {@code flom.cluster.members}. */
    List<NodeAddress> list = List.of();

    boolean bootstrap = true;
    volatile long clockErrorMicros;

    /** Whether the cluster has confirmed that the node with this host's current data directory is a voter. */
    volatile boolean wasAdded;

    /** The last sequence value that a client received from this host. */
    volatile long lastSequence;

    private volatile @Nullable EngineNode node;

    ClusterHost(String hostName, String name, Path root, SplitNetwork network) {
        this.hostName = hostName;
        this.name = name;
        this.disk = root.resolve(hostName);
        this.network = network;
        this.address = freeAddress();
    }

    private NodeAddress freeAddress() {
        return new NodeAddress(name, "127.0.0.1:" + FreePorts.one());
    }

    /** Gives the stopped host another address. */
    void move() {
        address = freeAddress();
    }

    /**
     * Sets this host's member list. If the list has an entry with this host's node name, this host's own address
     * replaces it; otherwise that address is added.
     */
    void configure(List<NodeAddress> members) {
        list = Stream.concat(members.stream().filter(member -> !member.name().equals(name)), Stream.of(address))
                .toList();
    }

    /** Starts the node unless it is running. Returns why it refuses to start, or null on success. */
    @Nullable
    String start() {
        try {
            if (node == null) {
                node = new EngineNode(this, network.identityOf(hostName));
            }
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    void stop() {
        EngineNode running = node;
        node = null;
        if (running != null) {
            running.close();
        }
    }

    /** Stops the process without notifying the other nodes. */
    void crash() {
        network.separate(List.of(hostName));
        stop();
        network.reconnect(hostName);
    }

    void loseDisk() {
        crash();
        wasAdded = false;
        lastSequence = 0;
        changeFiles(() -> FileSystemUtils.deleteRecursively(disk));
    }

    void backUp(Path backup) {
        changeFiles(() -> FileSystemUtils.copyRecursively(disk, backup));
    }

    void restore(Path backup) {
        changeFiles(() -> FileSystemUtils.copyRecursively(backup, disk));
    }

    void requestRecovery() {
        changeFiles(() -> Files.write(disk.resolve("continue-alone"), new byte[0]));
    }

    private interface FileChange {
        void run() throws IOException;
    }

    private static void changeFiles(FileChange change) {
        try {
            change.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the running process, or null. */
    @Nullable
    EngineNode node() {
        return node;
    }

    boolean isReady() {
        EngineNode running = node;
        return running != null && running.isReady();
    }

    /** Returns the membership problem that the node's health check reports, or an empty string if there is none. */
    String problem() {
        EngineNode running = node;
        String problem = running == null ? "it is down" : running.log.problem();
        return problem == null ? "" : problem;
    }

    @Override
    public String toString() {
        return name + " on " + hostName;
    }
}
