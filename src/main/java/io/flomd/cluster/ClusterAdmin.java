package io.flomd.cluster;

import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Shows administrators the state of the cluster, and changes its members. Thread-safe. */
public interface ClusterAdmin {
    /** Timeout for a silent node that is being added, and for draining a node that is being removed. */
    Duration CHANGE_LIMIT = Duration.ofMinutes(10);

    LogStatus status();

    /** Why this node does not take part in its cluster, as text for users; null if it does. */
    @Nullable
    String problem();

    /** Compares this node's time with that of the other members, as of a few seconds ago. */
    Clock clock();

    Storage storage();

    Disk disk();

    /**
     * Adds a node with an empty disk. A member of the same name is removed first. Waits until the node has the log and
     * votes, which may take minutes.
     *
     * @param address host and port of the node's log
     */
    void add(String name, String address) throws RefusedChangeException;

    /**
     * Drains a node and removes it. A lost node is removed when its lease has expired. Waits until the other nodes have
     * agreed.
     *
     * <p>A node that the others need for their majority stays, with its clients. A removal cannot be undone once the
     * node has begun to drain. If it fails after that, repeating the call completes it.
     *
     * @param why who removes the node and the reason, in one line; shown by the removed node
     */
    void remove(String name, String why) throws RefusedChangeException;

    /** Makes another node the leader, and waits until it leads. */
    void lead(String name) throws RefusedChangeException;

    /**
     * Time of a node.
     *
     * @param aheadMicros how far the node is ahead of the median of the members
     * @param problem why the node must not lead; null if it may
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
}
