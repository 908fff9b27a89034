package io.flomd.raft;

import io.flomd.cluster.MemberIds;
import io.flomd.cluster.RefusedChangeException;
import io.flomd.cluster.ReplicatedStateMachine;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that a node has no clients before it is removed. A running node is asked to drain its clients. If the node
 * does not respond, the leader waits until the node's membership lease has expired, so that no lock can have two
 * holders.
 *
 * @param isLeader whether this node is the leader and can change the lock table
 * @param limit the longest time to wait for the node
 */
record NodeDecommission(ReplicatedStateMachine machine, NodeLinks links, BooleanSupplier isLeader, Duration limit) {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Waits until the member has no clients and a log entry has forbidden it to accept new clients.
     *
     * @param address returns the address at which the member currently responds, or null; the member may move or be
     *     replaced during the wait
     * @param why who is removing the node, and why
     */
    void drain(String id, Supplier<@Nullable String> address, String why) throws RefusedChangeException {
        long startNanos = System.nanoTime();
        while (machine.removal(id).isEmpty()) {
            String found = address.get();
            String state = found == null ? "" : requestDrain(found, why);
            if (state.isEmpty()) {
                machine.setRemoval(id, why);
            }
            pause(
                    startNanos,
                    MemberIds.nameOf(id) + " was not removed: "
                            + (state.isEmpty() ? "it has not disconnected its clients" : state));
        }
    }

    /**
     * Asks a node to drain its clients. Returns what the node is still waiting for, or an empty string if it has no
     * clients or does not respond.
     */
    private String requestDrain(String address, String why) {
        try {
            return Utf8.decode(links.to(address).call(NodeMessages.DRAIN, Utf8.encode(why), ANSWER_TIMEOUT));
        } catch (StatusRuntimeException e) {
            return "";
        }
    }

    /**
     * Pauses before the next attempt, or throws if this node has lost leadership, has timed out, or is shutting down.
     */
    private void pause(long startNanos, String state) throws RefusedChangeException {
        if (!isLeader.getAsBoolean()) {
            throw new RefusedChangeException(MembershipChanges.NOT_LEADING);
        }
        if (System.nanoTime() - startNanos >= limit.toNanos()) {
            throw new RefusedChangeException(
                    state + " after " + limit.toSeconds() + " s; it accepts no new clients and can be removed later");
        }
        if (links.awaitClose(PAUSE)) {
            throw new RefusedChangeException("this node is shutting down");
        }
    }
}
