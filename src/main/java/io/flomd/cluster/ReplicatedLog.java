package io.flomd.cluster;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A log whose entries are the same on every node of a cluster. A committed entry is stored on a majority of the nodes.
 * Thread-safe; no method blocks.
 */
public interface ReplicatedLog extends AutoCloseable {
    /**
     * Starts the log. The state machine first receives the last snapshot on this node's disk, then the entries after
     * it.
     */
    void start(ReplicatedStateMachine machine);

    /**
     * Proposes an entry. This succeeds only on the leader. Even after a failure the entry may still be applied later,
     * so a caller that retries must use an entry that is safe to apply twice.
     *
     * @param entry at most {@link #maxEntryBytes()} bytes, which the caller must not modify afterwards
     * @return a stage that completes when this node has applied the entry, and fails if the entry was refused or its
     *     outcome is unknown
     */
    CompletionStage<Void> propose(byte[] entry);

    /**
     * Sends a message to the leader's state machine, which may be this node's. The message may be lost, delayed or
     * duplicated.
     *
     * @return a stage that completes when the leader has received the message, and fails if that is unknown
     */
    CompletionStage<Void> sendToLeader(byte[] message);

    /**
     * Makes the leader send the commit index to the other nodes at once. Without this call, they learn the commit index
     * with the next entry or heartbeat.
     */
    default void reportCommit() {
        // Does nothing by default, which is correct for implementations that always send the commit index promptly.
    }

    LogStatus status();

    /**
     * Whether this node is the only voter, both in the last configuration that it has applied and in the last one in
     * its log. No other node can then be the leader, and this node has applied all entries of other leaders. The answer
     * does not depend on whether this node leads at the moment. The caller may hold any lock.
     */
    boolean isSoleVoter();

    /**
     * Returns the last term before the cluster was recovered from a single node's disk, or 0 if it was never recovered.
     * Entries that were committed before the recovery may be missing from the log.
     */
    default long recoveredTerm() {
        return 0;
    }

    /**
     * Returns how long ago that recovery was according to the wall clock, or null if that is unknown or there was none.
     */
    default @Nullable Duration sinceRecovery() {
        return null;
    }

    int maxEntryBytes();

    /**
     * Marks the data of this node as unusable, so that no later process starts with it.
     *
     * @param why reason, as text for users
     */
    void markUnusable(String why);

    /** Disconnects this node from the cluster. No further entries are applied. */
    @Override
    void close();
}
