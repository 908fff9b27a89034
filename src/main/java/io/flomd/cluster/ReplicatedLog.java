package io.flomd.cluster;

import java.util.concurrent.CompletionStage;

/**
 * A list of entries that is the same on every node of a cluster. Each entry is on the disks of a majority. Thread-safe;
 * no call blocks.
 */
public interface ReplicatedLog extends AutoCloseable {
    /**
     * Starts the log. The state machine first receives the last snapshot on this node's disk, then the entries after
     * it.
     */
    void start(ReplicatedStateMachine machine);

    /**
     * Proposes an entry, which succeeds only on the leader. An entry whose fate is unknown may still be applied later.
     * A caller that must know waits for that, or proposes the entry again in a form that may be applied twice.
     *
     * @param entry at most {@link #maxEntryBytes()}; owned by the log from now on
     * @return done when the entry is applied at this node; fails if it was refused or its fate is unknown
     */
    CompletionStage<Void> propose(byte[] entry);

    /**
     * Sends a message to the leader's state machine, which may be this node's. The message may be lost, late or
     * repeated.
     *
     * @return done when the leader has received it; fails if that is unknown
     */
    CompletionStage<Void> sendToLeader(byte[] message);

    /**
     * Makes the leader send the commit index to the other nodes at once. Otherwise they learn it with the next entry or
     * heartbeat.
     */
    default void reportCommit() {
        // Some logs send the index soon in any case.
    }

    LogStatus status();

    /**
     * Returns the last term before the cluster was recovered from one disk, or 0 if it never was. Committed entries may
     * be missing between that term and the next one.
     */
    default long recoveredTerm() {
        return 0;
    }

    int maxEntryBytes();

    /**
     * Marks the data of this node as unusable, so that no later process starts with it.
     *
     * @param why reason, as text for users
     */
    void markUnusable(String why);

    /** Disconnects this node from the cluster, and applies nothing more. */
    @Override
    void close();
}
