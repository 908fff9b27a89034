package io.flomd.cluster;

import io.flomd.table.CommandCodec;
import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;

/**
 * The binary format of the operations in a log entry. The leader copies most operations from the messages of nodes, and
 * creates some itself. The fields of an operation never change. A new kind of operation may be written only once the
 * table has reached the level that introduces it.
 */
final class EntryOperations {
    private static final int OPEN_NODE = 1;
    private static final int RENEW = 2;
    private static final int COMMANDS = 3;
    private static final int EXPIRE_NODE = 4;
    private static final int SHARE = 5;
    private static final int RAISE_LEVEL = 6;
    private static final int CHECK = 7;
    private static final int DIGEST = 8;
    private static final int BAR_NODE = 9;

    /**
     * Unlike other new operations, this one does not require a minimum table level. It occurs only in a recovered
     * cluster, and releases that do not know it cannot join such a cluster.
     */
    private static final int RECOVER = 10;

    // These operations require table level 5.
    private static final int CLOSE_NODE = 11;
    private static final int SET_LOSS_GRACE = 12;
    // This operation requires table level 6.
    private static final int DEPARTURE = 13;

    private EntryOperations() {}

    /** Receives decoded operations. The default methods reject the operations that only the leader may create. */
    interface Handler {
        /**
         * Starts a new epoch of a node, after which the node may accept clients.
         *
         * @param epoch the node's previous epoch plus one
         * @param process random number of the node's process
         * @param sentMicros time of the request, by the node's monotonic clock
         * @param level highest table level that the node knows and allows
         */
        void onOpenNode(String id, long epoch, long process, long sentMicros, int level);

        void onRenew(int node, long epoch, long sentMicros);

        /**
         * Receives commands of a node. The handler must read all {@code count} of them from the reader.
         *
         * @param first number of the first command in the node's epoch
         */
        void onCommands(int node, long epoch, long first, int count, SnapshotReader commands);

        /**
         * Ends an epoch whose clients the node has disconnected in an orderly way, which shortens their grace period.
         */
        void onCloseNode(int node, long epoch);

        /** A node reports its {@link Departure}. */
        void onDeparture(int node, long epoch, boolean isStopping, boolean hasPromised);

        /** Sets the {@linkplain ClusterSettings#lossGrace grace period} for nodes that are lost from now on. */
        default void onSetLossGrace(long graceMicros) {
            throw new IllegalArgumentException("only the leader sets the grace period");
        }

        default void onExpireNode(int node, long epoch) {
            throw new IllegalArgumentException("only the leader expires nodes");
        }

        /**
         * Adds a segment of the leader's lock table. After the last segment, every node replaces its own table with the
         * leader's.
         *
         * @param number number of the segment, from 0
         */
        default void onShare(int number, boolean isLast, byte[] segment) {
            throw new IllegalArgumentException("only the leader shares its table");
        }

        /**
         * Raises the table level.
         *
         * @param release the leader's release, which nodes that do not support the level show in their error message
         */
        default void onRaiseLevel(int level, String release) {
            throw new IllegalArgumentException("only the leader raises the level");
        }

        /** Starts a consistency check: every node computes a digest of its table as it is after this entry. */
        default void onCheck(long number) {
            throw new IllegalArgumentException("only the leader begins a check");
        }

        void onDigest(int node, long check, long digest);

        /**
         * Forbids a member to serve clients, because the member is being removed.
         *
         * @param why who is removing the member, and why; a leader of an earlier release sends an empty string to lift
         *     the bar
         */
        default void onBarNode(String id, String why) {
            throw new IllegalArgumentException("only the leader removes nodes");
        }

        /**
         * Tells the table that the cluster was recovered and committed entries may have been lost. Occurs in the first
         * entry of a term.
         *
         * @param lastTerm see {@link ReplicatedLog#recoveredTerm}
         */
        default void onRecover(long lastTerm) {
            throw new IllegalArgumentException("only the leader recovers the cluster");
        }
    }

    static void writeOpenNode(SnapshotWriter out, String id, long epoch, long process, long sentMicros, int level) {
        out.writeByte(OPEN_NODE);
        out.writeText(id);
        out.writeLong(epoch);
        out.writeLong(process);
        out.writeLong(sentMicros);
        out.writeInt(level);
    }

    static void writeRenew(SnapshotWriter out, int node, long epoch, long sentMicros) {
        out.writeByte(RENEW);
        out.writeInt(node);
        out.writeLong(epoch);
        out.writeLong(sentMicros);
    }

    /**
     * Writes the header of a commands operation. The caller must append the commands in the format of
     * {@link CommandCodec}.
     */
    static void writeCommands(SnapshotWriter out, int node, long epoch, long first, int count) {
        out.writeByte(COMMANDS);
        out.writeInt(node);
        out.writeLong(epoch);
        out.writeLong(first);
        out.writeInt(count);
    }

    static void writeExpireNode(SnapshotWriter out, int node, long epoch) {
        out.writeByte(EXPIRE_NODE);
        out.writeInt(node);
        out.writeLong(epoch);
    }

    static void writeCloseNode(SnapshotWriter out, int node, long epoch) {
        out.writeByte(CLOSE_NODE);
        out.writeInt(node);
        out.writeLong(epoch);
    }

    static void writeDeparture(SnapshotWriter out, int node, long epoch, boolean isStopping, boolean hasPromised) {
        out.writeByte(DEPARTURE);
        out.writeInt(node);
        out.writeLong(epoch);
        out.writeBoolean(isStopping);
        out.writeBoolean(hasPromised);
    }

    static void writeSetLossGrace(SnapshotWriter out, long graceMicros) {
        out.writeByte(SET_LOSS_GRACE);
        out.writeLong(graceMicros);
    }

    static void writeShare(SnapshotWriter out, int number, boolean isLast, byte[] segment) {
        out.writeByte(SHARE);
        out.writeInt(number);
        out.writeBoolean(isLast);
        out.writeBytes(segment);
    }

    static void writeRaiseLevel(SnapshotWriter out, int level, String release) {
        out.writeByte(RAISE_LEVEL);
        out.writeInt(level);
        out.writeText(release);
    }

    static void writeCheck(SnapshotWriter out, long number) {
        out.writeByte(CHECK);
        out.writeLong(number);
    }

    static void writeDigest(SnapshotWriter out, int node, long check, long digest) {
        out.writeByte(DIGEST);
        out.writeInt(node);
        out.writeLong(check);
        out.writeLong(digest);
    }

    static void writeBarNode(SnapshotWriter out, String id, String why) {
        out.writeByte(BAR_NODE);
        out.writeText(id);
        out.writeText(why);
    }

    static void writeRecover(SnapshotWriter out, long lastTerm) {
        out.writeByte(RECOVER);
        out.writeLong(lastTerm);
    }

    /**
     * Reads all remaining operations and passes them to the handler.
     *
     * @return whether there was any operation other than client commands
     * @throws IllegalArgumentException if an operation is damaged or unknown. It must not be skipped, because this
     *     node's table would then diverge
     */
    static boolean read(SnapshotReader in, Handler handler) {
        boolean hasOthers = false;
        while (!in.isAtEnd()) {
            int kind = in.readByte();
            hasOthers |= kind != COMMANDS;
            switch (kind) {
                case OPEN_NODE ->
                    handler.onOpenNode(in.readText(), in.readLong(), in.readLong(), in.readLong(), in.readInt());
                case RENEW -> handler.onRenew(in.readInt(), in.readLong(), in.readLong());
                case COMMANDS -> handler.onCommands(in.readInt(), in.readLong(), in.readLong(), in.readCount(), in);
                case EXPIRE_NODE -> handler.onExpireNode(in.readInt(), in.readLong());
                case SHARE -> handler.onShare(in.readInt(), in.readBoolean(), in.readBytes());
                case RAISE_LEVEL -> handler.onRaiseLevel(in.readInt(), in.readText());
                case CHECK -> handler.onCheck(in.readLong());
                case DIGEST -> handler.onDigest(in.readInt(), in.readLong(), in.readLong());
                case BAR_NODE -> handler.onBarNode(in.readText(), in.readText());
                case RECOVER -> handler.onRecover(in.readLong());
                case CLOSE_NODE -> handler.onCloseNode(in.readInt(), in.readLong());
                case DEPARTURE -> handler.onDeparture(in.readInt(), in.readLong(), in.readBoolean(), in.readBoolean());
                case SET_LOSS_GRACE -> handler.onSetLossGrace(in.readLong());
                default -> throw in.damaged("unknown entry part kind " + kind);
            }
        }
        return hasOthers;
    }
}
