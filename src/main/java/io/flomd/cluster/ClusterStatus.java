package io.flomd.cluster;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of this node's engine.
 *
 * @param unready a message for users that explains why the node is not serving clients, or null if it is serving them
 * @param leaseLeftMicros the remaining time of this node's membership lease
 * @param isQuiescent whether the node has stopped its heartbeats because the cluster is idle
 * @param unappliedCommands the number of commands from this node's clients that have not been applied yet
 * @param openNodes the member ids of the nodes that may have clients
 * @param tables the number of distinct lock tables in the last consistency check: 1 if all were equal, and 0 before the
 *     first check
 */
public record ClusterStatus(
        @Nullable String unready,
        long leaseLeftMicros,
        boolean isQuiescent,
        int unappliedCommands,
        long unappliedBytes,
        Set<String> openNodes,
        Levels levels,
        int tables) {
    /**
     * The table levels in the cluster.
     *
     * @param table the current level of the lock table
     * @param nodes the highest level that each member supports and allows, by member id
     */
    public record Levels(int table, Map<String, Integer> nodes) {
        public Levels {
            nodes = Map.copyOf(nodes);
        }
    }

    public boolean isReady() {
        return unready == null;
    }

    /**
     * Returns how many more nodes may stop without ending the majority. A voter counts only if it responds and serves
     * clients, because a node can respond although its log makes no progress.
     */
    public int spareNodes(LogStatus log) {
        List<LogStatus.Member> voters =
                log.members().stream().filter(LogStatus.Member::votes).toList();
        long healthy = voters.stream()
                .filter(voter -> !Objects.equals(voter.answers(), false) && openNodes.contains(voter.id()))
                .count();
        return isReady() && log.leader() != null ? (int) Math.max(0, healthy - (voters.size() / 2 + 1)) : 0;
    }
}
