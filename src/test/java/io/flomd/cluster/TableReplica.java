package io.flomd.cluster;

import io.flomd.engine.EngineObserver;
import io.flomd.table.LockTable;
import io.flomd.table.WholeTable;
import io.flomd.table.model.LockView;
import java.util.Iterator;
import java.util.zip.CRC32;

/** A copy of a cluster's state that is built directly from log entries, without an engine. */
public final class TableReplica {
    private final ClusterState table;

    /** @param observer receives every command with its effects */
    public TableReplica(EngineObserver observer) {
        this.table = new ClusterState(observer::onApplied);
    }

    public void apply(long term, byte[] entry) {
        table.apply(term, entry);
    }

    /** Returns the current holders and waiters. */
    public LockView view() {
        return WholeTable.view(table.locks());
    }

    /** Whether the table has overdue deadlines that it has not processed yet. */
    public boolean isBehind() {
        return table.locks().hasOverdueWork();
    }

    public long nowMicros() {
        return table.locks().nowMicros();
    }

    /** Returns the level of the lock table; see {@link LockTable#NEWEST_LEVEL}. */
    public int level() {
        return table.locks().level();
    }

    /** Returns a checksum of the whole state, or 0 while the leader is still sharing its table after an upgrade. */
    public long checksum() {
        return table.isUnshared() ? 0 : checksum(table.segments());
    }

    /** Returns the checksum of a snapshot's segments, computed in the same way as {@link #checksum()}. */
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
