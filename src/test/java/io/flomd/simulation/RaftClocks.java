package io.flomd.simulation;

import io.flomd.raft.SimulatedClockCheck;

/** Makes a newly elected simulated node compare its clock with the other nodes before it acts as the leader. */
final class RaftClocks {
    private static final int ANSWER_LIMIT_MICROS = 1_000_000;

    private final RaftNode[] nodes;
    private final RaftLinks links;

    RaftClocks(RaftNode[] nodes, RaftLinks links) {
        this.nodes = nodes;
        this.links = links;
    }

    /** Asks the other nodes for their times. */
    void compare(int elected, NodeTime time) {
        RaftNode node = nodes[elected];
        long term = node.disk().term;
        SimulatedClockCheck clocks = new SimulatedClockCheck(
                nodes.length, () -> ifElected(node, term, node::lead), () -> ifElected(node, term, node::handOver));
        for (int each = 0; each < nodes.length; each++) {
            int other = each;
            if (other != elected) {
                links.send(elected, other, () -> {
                    long itsMicros = nodes[other].machine().nowMicros();
                    links.send(
                            other,
                            elected,
                            () -> clocks.add(
                                    "n" + other, itsMicros - node.machine().nowMicros()));
                });
            }
        }
        time.after(ANSWER_LIMIT_MICROS, clocks::end);
    }

    private static void ifElected(RaftNode node, long term, Runnable action) {
        if (node.leads() && node.disk().term == term) {
            action.run();
        }
    }
}
