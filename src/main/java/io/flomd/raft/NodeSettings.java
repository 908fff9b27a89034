package io.flomd.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Settings of this node and its cluster.
 *
 * @param node name of this node, one of the members
 * @param members nodes that bootstrap the cluster, and addresses at which members may be found later
 * @param directory directory for the log and the snapshots of this node
 * @param bootstrap whether this node may form a new cluster while its directory is empty
 * @param listenHost host or address for the port for other nodes; null for all addresses of this host
 * @param listenPort port for other nodes
 * @param electionTimeout longest silence of a leader before an election; the shortest is half of it
 * @param maxClockDifference largest difference from the members' median time with which this node leads
 * @param snapshotBytes growth of the log after which a snapshot is written
 */
public record NodeSettings(
        String node,
        List<NodeAddress> members,
        Path directory,
        boolean bootstrap,
        @Nullable String listenHost,
        int listenPort,
        Duration electionTimeout,
        Duration maxClockDifference,
        long snapshotBytes,
        Release release) {
    /**
     * Release of flomd.
     *
     * @param level highest table level that it supports
     */
    public record Release(String name, int level) {}

    public NodeSettings {
        members = members.stream().sorted().toList();
        if (members.stream().noneMatch(member -> member.name().equals(node))) {
            throw new IllegalArgumentException(node + " is none of " + members);
        }
    }

    /** Returns the address at which other nodes reach this one. */
    String address() {
        return members.stream()
                .filter(member -> member.name().equals(node))
                .findFirst()
                .orElseThrow()
                .address();
    }
}
