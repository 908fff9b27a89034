package io.flomd.cluster;

import io.flomd.engine.EngineObserver;
import io.flomd.table.LockTable;
import io.flomd.table.LockView;
import io.flomd.table.WholeTable;
import java.util.Iterator;
import java.util.zip.CRC32;

/** The table of a cluster, applied from the entries of its log without any engine. */
public final class TableReplica {
    private final ClusterState table;

    /** @param observer sees every command with its effects */
    public TableReplica(EngineObserver observer) {
        this.table = new ClusterState(observer::onApplied);
    }

    public void apply(long term, byte[] entry) {
        table.apply(term, entry);
    }

    /** What is held and awaited now. */
    public LockView view() {
        return WholeTable.view(table.locks());
    }

    /** Whether deadlines are left that were due. */
    public boolean isBehind() {
        return table.locks().hasOverdueWork();
    }

    public long nowMicros() {
        return table.locks().nowMicros();
    }

    /** See {@link LockTable#NEWEST_LEVEL}. */
    public int level() {
        return table.locks().level();
    }

    /** A checksum of the whole state; 0 while the nodes do not have the same table yet. */
    public long checksum() {
        return table.isUnshared() ? 0 : checksum(table.segments());
    }

    /** Like {@link #checksum()}, but of a snapshot. */
    public static long checksum(Iterator<byte[]> segments) {
        CRC32 sum = new CRC32();
        try {
            segments.forEachRemaining(sum::update);
        } catch (IllegalStateException unshared) {
            return 0;
        }
        return sum.getValue();
    }
}
