package io.flomd.cluster;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * State that a {@link ReplicatedLog} keeps equal on all nodes. One thread at a time calls {@link #restore},
 * {@link #apply} and {@link #segments}, in the order of the log. Other methods are thread-safe.
 */
public interface ReplicatedStateMachine {
    /**
     * Applies the next entry.
     *
     * @param term term of the leader that proposed the entry; never decreases
     * @param index index in the log; increases, with gaps for the log's own entries
     */
    void apply(long term, long index, byte[] entry);

    /**
     * Replaces the state with a snapshot that {@link #segments} created on this or another node.
     *
     * @param index the last entry in the snapshot
     * @throws IllegalArgumentException if the segments are not a snapshot, or come from a later release
     */
    void restore(long index, Iterator<byte[]> segments);

    /**
     * Returns a snapshot of the current state. Another thread may read its segments, which are created lazily, while
     * further entries are applied. Only one snapshot is in progress at a time. The iterator throws an
     * {@link IllegalStateException} if the snapshot is aborted.
     */
    Iterator<byte[]> segments();

    /** Returns the table level, which determines the features that all nodes of the cluster must support. */
    int level();

    /**
     * Returns the table level that the latest rise in this process has reached, or 0 if there was none. A snapshot must
     * follow each rise, so that later starts need not replay entries under the earlier rules. Never blocks.
     */
    default int risenLevel() {
        return 0;
    }

    /**
     * Returns the reason that was given to {@link ClusterAdmin#remove} for this member, or an empty string if the
     * member is not barred.
     */
    String removal(String id);

    /**
     * Permanently forbids a member to serve clients. If clients of that member may still rely on their locks, the
     * request is ignored. This method works only on the leader and does not block. It may fail silently, so call
     * {@link #removal} to check the result.
     *
     * @param why who is removing the node and why; truncated to 255 characters
     */
    void setRemoval(String id, String why);

    /**
     * Returns the time that this node would use as the leader, in microseconds since the epoch. If the wall clock has
     * jumped forward, this is the new time, even before {@link #confirmTime} has approved it.
     */
    long nowMicros();

    /**
     * Reports that the clocks of a majority of the members agree with {@code micros}. The caller must have just
     * obtained that value from {@link #nowMicros}.
     */
    void confirmTime(long micros);

    /**
     * Called when this node becomes the leader or stops being the leader. Calls are made in the order of the changes.
     */
    void onLeader(boolean leads, long term);

    /**
     * Receives a message that was sent to the leader. This node may have lost leadership since the message was
     * accepted. Must not block.
     */
    void onMessage(byte[] message);

    /**
     * Returns the latest sign that this state machine serves the other nodes, or null if it gives none. Never blocks.
     */
    default @Nullable Pulse pulse() {
        return null;
    }

    /**
     * Shows whether a leader does its work.
     *
     * @param count increases several times per lease time, as long as the heartbeats of other nodes are applied or are
     *     not needed
     * @param leaseMicros the node lease time. A node drops its clients if it is not served for most of this time
     */
    record Pulse(long count, long leaseMicros) {}
}
