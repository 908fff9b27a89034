package io.flomd.cluster;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * State of this node in its cluster.
 *
 * @param unready why the node serves no clients, as text for users; null if it does
 * @param leaseLeftMicros remaining time of this node's lease
 * @param unappliedCommands number of its clients' commands that are not applied yet
 * @param openNodes number of nodes that may have clients
 * @param tables number of different lock tables in the last consistency check: 1 if all were equal, 0 before the first
 */
public record ClusterStatus(
        @Nullable String unready,
        long leaseLeftMicros,
        int unappliedCommands,
        long unappliedBytes,
        int openNodes,
        Levels levels,
        int tables) {
    /**
     * Table levels of the nodes.
     *
     * @param table present level of the lock table
     * @param nodes highest known level by member id
     */
    public record Levels(int table, Map<String, Integer> nodes) {
        public Levels {
            nodes = Map.copyOf(nodes);
        }
    }

    public boolean isReady() {
        return unready == null;
    }
}
