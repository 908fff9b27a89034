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
 * Disconnects the clients of a node before its removal. If the node does not answer, its locks are freed when its lease
 * has expired, so that no lock has two holders.
 *
 * @param leads whether this node leads and can change the lock table
 * @param limit longest time to wait for a node
 */
record NodeDecommission(ReplicatedStateMachine machine, NodeLinks links, BooleanSupplier leads, Duration limit) {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Waits until a member has no clients, and the log bars it from accepting new ones.
     *
     * @param address returns where the member answers now, or null. It may move or be replaced during the wait
     * @param why who removes the node, and why
     */
    void drain(String id, Supplier<@Nullable String> address, String why) throws RefusedChangeException {
        long begun = System.nanoTime();
        while (machine.removal(id).isEmpty()) {
            String found = address.get();
            String state = found == null ? "" : ask(found, why);
            if (state.isEmpty()) {
                machine.setRemoval(id, why);
            }
            pause(begun, MemberIds.nameOf(id) + " stays: " + (state.isEmpty() ? "it does not end its clients" : state));
        }
    }

    /** Asks a node to drain its clients. Returns what it waits for; empty if it has no clients or does not answer. */
    private String ask(String address, String why) {
        try {
            return Texts.of(links.to(address).ask(NodeMessages.LEAVE, Texts.bytes(why), ANSWER_TIMEOUT));
        } catch (StatusRuntimeException e) {
            return "";
        }
    }

    /** Pauses before the next attempt, if there may be one. */
    private void pause(long begunNanos, String state) throws RefusedChangeException {
        if (!leads.getAsBoolean()) {
            throw new RefusedChangeException(MembershipChanges.NOT_LEADING);
        }
        if (System.nanoTime() - begunNanos >= limit.toNanos()) {
            throw new RefusedChangeException(
                    state + ", after " + limit.toSeconds() + " s; it takes no new ones, and can be removed later");
        }
        if (links.awaitEnd(PAUSE)) {
            throw new RefusedChangeException("this node is shutting down");
        }
    }
}
