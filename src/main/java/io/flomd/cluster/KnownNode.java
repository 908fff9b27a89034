package io.flomd.cluster;

import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;

/**
 * The replicated record of a member that serves or has served clients. A node that was replaced has had several member
 * ids, and each id has its own record.
 */
final class KnownNode {
    /** See {@link MemberIds}. */
    final String id;
    /** The node's number, starting at 1. It is part of the ids of the node's sessions. */
    final int number;
    /**
     * The node's current epoch, which counts how often it has started to serve clients. Each epoch begins without
     * sessions.
     */
    long epoch;

    /** Identifies the process that started the current epoch. Each process picks this number at random. */
    long process;
    /** Whether the node may have clients. */
    boolean open;
    /** The highest table level that the node supports and allows. */
    int level;
    /** The number of the last applied command in the current epoch. */
    long lastCommand;
    /** When the node sent its last applied heartbeat, by its own monotonic clock. */
    long sentMicros;
    /**
     * When the node's lease expires and the node can be declared lost, in the monotonic time of {@link ClusterState}.
     */
    long leaseEndMicros;
    /** Who removed the node from the cluster, and why; empty if it was not removed. */
    String removal = "";

    /** See {@link Departure}. This field and the next are stored from table level 6 on. */
    boolean isStopping;

    boolean hasPromised;

    KnownNode(String id, int number) {
        this.id = id;
        this.number = number;
    }

    /**
     * Extends the lease to the given time. If the lease already ends later, it stays unchanged, because the node may be
     * relying on that later end.
     */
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
