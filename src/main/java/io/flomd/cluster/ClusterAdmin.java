package io.flomd.cluster;

import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The administrative view of a cluster: its state, and operations that change its members. Thread-safe. */
public interface ClusterAdmin {
    /**
     * How long a membership change waits, either for a new node that does not respond or for a departing node to drain
     * its clients.
     */
    Duration CHANGE_LIMIT = Duration.ofMinutes(10);

    LogStatus status();

    /**
     * Returns a message for users that explains why this node is not taking part in its cluster. Returns null if the
     * node is taking part.
     */
    @Nullable
    String problem();

    /**
     * Returns the result of the last comparison of this node's clock with the other members, which may be a few seconds
     * old.
     */
    Clock clock();

    Storage storage();

    Disk disk();

    Stalls stalls();

    /**
     * Adds a node that has an empty data directory. If a member of the same name exists, it is removed first. Blocks
     * until the node has received the log and become a voter, which may take minutes.
     *
     * @param address the host and port on which the node listens for other nodes
     */
    void add(String name, String address) throws RefusedChangeException;

    /**
     * Drains a node and removes it from the cluster. An unreachable node is removed once its membership lease has
     * expired. Blocks until the removal is committed.
     *
     * <p>The removal is refused, and the node keeps its clients, if the remaining nodes would have no majority. Once
     * the node has begun to drain, the removal cannot be undone. If the call fails after that point, repeating it
     * completes the removal.
     *
     * @param why who is removing the node and why, in one line; the removed node displays this
     */
    void remove(String name, String why) throws RefusedChangeException;

    /** Makes another node the leader, and waits until it leads. */
    void lead(String name) throws RefusedChangeException;

    /**
     * The state of a node's clock.
     *
     * @param aheadMicros how far the clock is ahead of the median of all members
     * @param problem why the clock disqualifies the node as the leader, or null if it does not
     */
    record Clock(long aheadMicros, @Nullable String problem) {}

    /**
     * Identity of a node's data directory, and the end of its log.
     *
     * @param id see {@link MemberIds}
     * @param cluster null until the node belongs to a cluster
     * @param lastTerm term of the last entry on this disk, committed or not; 0 if there is none
     * @param lastIndex index of that entry; -1 if there is none
     */
    record Disk(String id, @Nullable UUID cluster, long lastTerm, long lastIndex) {}

    /**
     * Disk usage of a node.
     *
     * @param logBytes size of the log and its snapshots
     * @param snapshotBytes size of the last snapshot; 0 if there is none
     * @param snapshotMillis time of the last snapshot, in milliseconds since the epoch; 0 if there is none
     */
    record Storage(long logBytes, long freeBytes, long snapshotBytes, long snapshotMillis) {}

    /**
     * The signs that a node is running but cannot do its work.
     *
     * @param diskMillis for how long the disk has completed none of the pending writes to the log
     * @param resignations how often this process has given up leadership because it could not serve the other nodes
     */
    record Stalls(long diskMillis, long resignations) {}
}
