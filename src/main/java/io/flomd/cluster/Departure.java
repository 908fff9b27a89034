package io.flomd.cluster;

import io.flomd.table.SnapshotWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Decides when this node gives its clients their promises, and when it may exit (ADR-28).
 *
 * <p>A node promises when it is told to stop. If its departure leaves no majority, the clients of the other nodes lose
 * their service too, and nothing could be stored for them afterwards. All nodes therefore promise at that moment, and
 * the stopping node waits until they have. The caller must hold the engine's lock.
 */
final class Departure {
    /** Completes when this node may exit. */
    final CompletableFuture<Void> done = new CompletableFuture<>();

    private final String own;
    private final ReplicatedLog log;
    private final LocalClients clients;

    private boolean isStopping;
    /** Whether all clients of this node that accept promises have been told theirs. */
    private boolean hasPromised;

    Departure(String own, ReplicatedLog log, LocalClients clients) {
        this.own = own;
        this.log = log;
        this.clients = clients;
    }

    void begin() {
        isStopping = true;
    }

    /** Follows the state of the cluster. Returns whether there is news for the other nodes. */
    boolean update(ClusterState state) {
        KnownNode node = state.node(own);
        if (node == null || !clients.isOpen()) {
            finishIf(true);
            return false;
        }
        List<KnownNode> affected = nodesAboutToLoseMajority(state);
        boolean mustPromise = isStopping || !affected.isEmpty();
        clients.setPromising(mustPromise);
        boolean hadPromised = hasPromised;
        hasPromised = clients.finishPromises() && mustPromise;
        finishIf(hasPromised
                && (affected.isEmpty()
                        ? node.isStopping && node.hasPromised
                        : affected.stream().allMatch(other -> other.hasPromised)));
        return hasPromised != hadPromised;
    }

    private void finishIf(boolean isDone) {
        if (isStopping && isDone) {
            done.complete(null);
        }
    }

    /** Adds this node's state to a heartbeat, if the cluster does not know it yet. */
    void report(SnapshotWriter out, KnownNode node) {
        if (node.isStopping != isStopping || node.hasPromised != hasPromised) {
            EntryOperations.writeDeparture(out, node.number, node.epoch, isStopping, hasPromised);
        }
    }

    /** Returns the members that may have clients if the stopping ones leave no majority, and otherwise none. */
    private List<KnownNode> nodesAboutToLoseMajority(ClusterState state) {
        boolean isAnyStopping = false;
        for (KnownNode node : state.nodes()) {
            isAnyStopping |= node.open && node.isStopping;
        }
        if (!isAnyStopping) {
            return List.of();
        }
        Set<String> members = log.status().ids();
        List<KnownNode> open = state.nodes().stream()
                .filter(node -> node.open && members.contains(node.id))
                .toList();
        return open.stream().filter(node -> !node.isStopping).count() > members.size() / 2 ? List.of() : open;
    }
}
