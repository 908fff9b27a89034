package io.flomd.cluster;

import java.util.Iterator;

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
     * Replaces the state by a snapshot, which {@link #segments} has made on this or another node.
     *
     * @param index last entry in the snapshot
     * @throws IllegalArgumentException if the segments are not a snapshot, or are of a later release
     */
    void restore(long index, Iterator<byte[]> segments);

    /**
     * Returns the present state. Another thread takes the segments, which are made one by one, while entries are
     * applied. One snapshot is made at a time. The iterator throws an {@link IllegalStateException} if the snapshot is
     * given up.
     */
    Iterator<byte[]> segments();

    /** Table level, on which nodes of different releases agree. */
    int level();

    /** See {@link ClusterAdmin#remove}; empty if the member with this id is not barred. */
    String removal(String id);

    /**
     * Bars a member for good from having clients, as soon as it has none that rely on their locks. Works only on the
     * leader, does not block, and may fail: {@link #removal} shows the result.
     *
     * @param why who removes the node and the reason, cut after 255 characters
     */
    void setRemoval(String id, String why);

    /**
     * Returns the time that this node would use as leader, in microseconds since the epoch. This includes a jump that
     * waits for {@link #confirmTime}.
     */
    long nowMicros();

    /** Reports that a majority of the members has just agreed with this result of {@link #nowMicros}. */
    void confirmTime(long micros);

    /** Called in order when this node becomes leader, or ceases to be. */
    void onLeader(boolean leads, long term);

    /** Receives a message for the leader, which this node was a moment ago. Must not block. */
    void onMessage(byte[] message);
}
