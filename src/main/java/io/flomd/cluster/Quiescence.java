package io.flomd.cluster;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceType;
import io.flomd.table.LockTable;
import io.flomd.table.model.TableCounts;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when an idle cluster stops sending node heartbeats. Stopping them is worthwhile because each heartbeat causes
 * a write to every node's disk.
 *
 * <p>Heartbeats protect locks. When the table has had no holders, waiters, leases or commands for the length of a node
 * lease, there is nothing to protect. A node then becomes <em>quiescent</em>: it stops its heartbeats, and stays ready
 * as long as Raft knows a leader. The leader, in turn, does not expire nodes that still answer Raft.
 *
 * <p>A quiescent node has {@linkplain MembershipLease#pause paused} its lease, which is safe only because no lock is
 * held. It delivers no effect before a new heartbeat is committed. The first command wakes the node, and shares a log
 * entry with that heartbeat.
 *
 * <p>The caller must hold the engine's lock, except for {@link #isQuiescent()}.
 */
final class Quiescence {
    /**
     * An idle node still sends one heartbeat in this many lease periods. That heartbeat reveals faults that Raft's own
     * heartbeats do not, such as a log that accepts no entries.
     */
    static final int LEASES_PER_PROBE = 12;

    private final String ownId;
    private final ReplicatedLog log;
    private final MembershipLease lease;

    /** Maps each member id to the monotonic time before which the leader must not expire that node. */
    private final Map<String, Long> exemptUntilMicros = new HashMap<>();

    private volatile boolean isQuiescent;
    private boolean hadActivity = true;
    private long idleSinceMicros;
    private long quiescentSinceMicros;

    Quiescence(String ownId, ReplicatedLog log, MembershipLease lease) {
        this.ownId = ownId;
        this.log = log;
        this.lease = lease;
    }

    boolean isQuiescent() {
        return isQuiescent;
    }

    /**
     * Records that there was a command or a new term. The idle time that must pass before heartbeats stop starts again
     * from zero.
     */
    void onActivity() {
        hadActivity = true;
    }

    /**
     * Ends the quiescent (idle) state if there has been activity. Returns true if the state has ended, in which case
     * the caller must send a heartbeat.
     */
    boolean wakeIfActive() {
        if (!isQuiescent || !hadActivity) {
            return false;
        }
        isQuiescent = false;
        return true;
    }

    /**
     * Begins, continues or ends quiescence. Must be called at least once per heartbeat interval.
     *
     * @param isNodeIdle whether this node accepts clients, and none of their commands or effects is pending
     * @param nowMicros monotonic time
     */
    void update(LockTable table, boolean isNodeIdle, long nowMicros, long leaseMicros, long renewMicros) {
        LogStatus status = isUnused(table.counts()) ? log.status() : null;
        if (status != null && status.role() == LogStatus.Role.LEADER) {
            // Exempt the nodes from expiry for slightly less than a lease time. If a node takes a lock and then dies,
            // it is then expired no later than if it had been sending heartbeats.
            exemptResponsiveNodes(status, nowMicros + leaseMicros - 2 * renewMicros);
        }
        if (hadActivity || !isNodeIdle || status == null || status.leader() == null) {
            hadActivity = false;
            idleSinceMicros = nowMicros;
            isQuiescent = false;
        } else if (isQuiescent) {
            isQuiescent = nowMicros - quiescentSinceMicros < LEASES_PER_PROBE * leaseMicros;
        } else if (nowMicros - idleSinceMicros >= leaseMicros && lease.isRenewed()) {
            quiescentSinceMicros = nowMicros;
            isQuiescent = true;
        }
        if (isQuiescent) {
            lease.pause(leaseMicros);
        }
    }

    /** Whether the leader must not expire this node yet, although its lease may be over. */
    boolean isExempt(KnownNode node, long nowMicros) {
        return nowMicros < exemptUntilMicros.getOrDefault(node.id, Long.MIN_VALUE);
    }

    private void exemptResponsiveNodes(LogStatus status, long untilMicros) {
        exemptUntilMicros.put(ownId, untilMicros);
        for (LogStatus.Member member : status.members()) {
            if (Boolean.TRUE.equals(member.answers())) {
                exemptUntilMicros.put(member.id(), untilMicros);
            }
        }
    }

    /** Whether the table has no holders, waiters or leases. */
    static boolean isUnused(TableCounts counts) {
        for (ResourceType type : ResourceType.values()) {
            for (LockMode mode : LockMode.values()) {
                if (counts.holders(type, mode) > 0 || counts.waiters(type, mode) > 0) {
                    return false;
                }
            }
        }
        return counts.leases() == 0;
    }
}
