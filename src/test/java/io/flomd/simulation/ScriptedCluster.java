package io.flomd.simulation;

import io.flomd.table.model.LockLimits;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** A simulated cluster that has only the clients and faults that a test adds itself. */
final class ScriptedCluster implements LogWitness {
    final ClusterNode[] nodes;
    final RaftLinks links;

    private final Scheduler scheduler = new Scheduler();
    private final Random random;
    private long entries;

    ScriptedCluster(Random random, int size, LockLimits limits) {
        this.random = random;
        NodeTime[] times = new NodeTime[size];
        Arrays.setAll(times, node -> new NodeTime(scheduler, random));
        links = new RaftLinks(random, times);
        ClusterTruth truth = new ClusterTruth(limits, peer -> {});
        nodes = new ClusterNode[size];
        for (int node = 0; node < size; node++) {
            nodes[node] = new ClusterNode("n" + (node + 1), times[node], random, limits, truth);
            nodes[node].checkInterval = Duration.ofMinutes(10);
        }
    }

    void start() {
        RaftNode[] logs = new RaftNode[nodes.length];
        for (int node = 0; node < nodes.length; node++) {
            logs[node] = new RaftNode(node, logs, nodes[node].time, links, random, this, new RaftDisk(), true);
            nodes[node].start(logs[node]);
        }
    }

    void runFor(Duration time) {
        holdsFor(time, () -> true);
    }

    /** Runs the cluster for this time, and returns whether the condition held after every event. */
    boolean holdsFor(Duration time, BooleanSupplier condition) {
        long endMicros = scheduler.nowMicros() + time.toNanos() / 1_000;
        // A cluster whose nodes are all frozen has no events of its own.
        scheduler.after(endMicros - scheduler.nowMicros(), () -> {});
        boolean hasHeld = true;
        while (scheduler.nowMicros() < endMicros) {
            scheduler.runNext();
            Arrays.stream(nodes).forEach(ClusterNode::check);
            hasHeld &= condition.getAsBoolean();
        }
        return hasHeld;
    }

    /** Returns the number of committed log entries. */
    long entries() {
        return entries;
    }

    @Override
    public void onCommitted(long index, long term, byte[] entry) {
        entries = Math.max(entries, index);
    }

    @Override
    public void onApplied(int node, long index) {}
}
