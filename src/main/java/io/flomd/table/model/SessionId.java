package io.flomd.table.model;

/**
 * Identifies a session in a cluster.
 *
 * @param nodeId node that opened the session; 0 for a standalone server
 * @param counter 1, 2, 3 … on that node
 */
public record SessionId(int nodeId, long counter) implements Comparable<SessionId> {
    /** Reserved node id for leases, which belong to no node. It is greater than any real node id. */
    public static final int LEASES = 65_536;
    /**
     * Reserved node id for the internal sessions of kept locks. The counter of such a session is the fencing token of
     * the lock.
     */
    public static final int KEPT = 65_537;

    /** Reserved node id for the sessions of connections that have a promise and wait to be resumed. */
    public static final int ABSENT = 65_538;

    public boolean isAbsent() {
        return nodeId == ABSENT;
    }

    /** Whether this is a lease, which clients of any node may use. */
    public boolean isLease() {
        return nodeId == LEASES;
    }

    /** Whether this session only keeps a lock for its keep time, without a client. */
    public boolean isKept() {
        return nodeId == KEPT;
    }

    @Override
    public int compareTo(SessionId other) {
        int byNode = Integer.compare(nodeId, other.nodeId);
        return byNode != 0 ? byNode : Long.compare(counter, other.counter);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(counter) * 31 + nodeId;
    }

    @Override
    public String toString() {
        return nodeId + "-" + counter;
    }
}
