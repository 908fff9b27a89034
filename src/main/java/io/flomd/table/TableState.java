package io.flomd.table;

import io.flomd.table.model.LockLimits;
import io.flomd.table.model.SessionId;
import io.flomd.table.timestamp.TableZone;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Settings, time and counters of a table. */
final class TableState {
    TableRules rules;

    LockLimits limits;
    TableZone zone;
    /**
     * Version of the last applied {@link io.flomd.table.model.LockCommand.Configure}, or 0 for the initial settings.
     */
    long settingsVersion;
    /** Latest time of any command. */
    long nowMicros;

    /** Latest monotonic time of any {@link io.flomd.table.model.LockCommand.Tick}, for leases. */
    long monotonicMicros;

    long nextToken;
    long nextArrival;
    long nextOrder;

    /** Highest session counter that each node has opened. */
    final NavigableMap<Integer, Long> lastOpened = new TreeMap<>();

    TableState(int level, LockLimits limits, TableZone zone, long nextToken) {
        this.rules = new TableRules(level);
        this.limits = limits;
        this.zone = zone;
        this.nextToken = nextToken;
    }

    void noteOpened(SessionId id) {
        lastOpened.merge(id.nodeId(), id.counter(), Math::max);
    }
}
