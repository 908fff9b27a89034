package io.flomd.cluster;

import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;

/** Record of a member that has or had clients. A node that was replaced has one for each of its disks. */
final class KnownNode {
    /** See {@link MemberIds}. */
    final String id;
    /** Node part of its sessions' ids, from 1. */
    final int number;
    /** Number of times that the node has started to serve clients. Each epoch begins without clients. */
    long epoch;

    long process;
    /** Whether the node may have clients. */
    boolean open;
    /** Highest table level that the node knows and allows. */
    int level;
    /** Last applied command of the epoch. */
    long lastCommand;
    /** Time of the last heartbeat, by the node's monotonic clock. */
    long sentMicros;
    /** Time when its clients' locks are freed, by the monotonic time of {@link ClusterState}. */
    long leaseEndMicros;
    /** Who removed the node from the cluster, and why; empty if it was not removed. */
    String removal = "";

    KnownNode(String id, int number) {
        this.id = id;
        this.number = number;
    }

    /** Extends the lease, but never shortens it: the node may not know of a shorter lease yet. */
    void extendLease(long endMicros) {
        leaseEndMicros = Math.max(leaseEndMicros, endMicros);
    }

    void write(SnapshotWriter out) {
        out.writeText(id);
        out.writeLong(epoch);
        out.writeLong(process);
        out.writeBoolean(open);
        out.writeInt(level);
        out.writeLong(lastCommand);
        out.writeLong(sentMicros);
        out.writeLong(leaseEndMicros);
        out.writeText(removal);
    }

    /** @param hasRemoval whether the snapshot has the field {@link #removal} */
    static KnownNode read(SnapshotReader in, int number, boolean hasRemoval) {
        KnownNode node = new KnownNode(in.readText(), number);
        node.epoch = in.readLong();
        node.process = in.readLong();
        node.open = in.readBoolean();
        node.level = in.readInt();
        node.lastCommand = in.readLong();
        node.sentMicros = in.readLong();
        node.leaseEndMicros = in.readLong();
        node.removal = hasRemoval ? in.readText() : "";
        return node;
    }
}
