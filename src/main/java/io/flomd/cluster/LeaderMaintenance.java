package io.flomd.cluster;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * Shares the leader's table, raises the table level when all nodes know the next one, and starts consistency checks.
 * The caller must hold the engine's lock.
 */
final class LeaderMaintenance {
    private static final byte[] NOTHING = {};
    /** Bits for the microseconds of two weeks. */
    private static final int ELAPSED_BITS = 40;

    private final ClusterSettings settings;
    private final ReplicatedLog log;
    private final CommandReplicator replicator;
    private long sharingTerm;
    private Iterator<byte[]> segments = Collections.emptyIterator();
    /** Segment that was proposed last, and its number. */
    private byte[] segment = NOTHING;

    private int number;
    /** Whether {@link #segment} was already proposed at the last sweep, and so may be lost. */
    private boolean isLate;

    private long checkedMicros;

    LeaderMaintenance(ClusterSettings settings, ReplicatedLog log, CommandReplicator replicator) {
        this.settings = settings;
        this.log = log;
        this.replicator = replicator;
    }

    /**
     * @param hasNodeOperations whether the entry had other operations than clients' commands
     * @param affectsOtherNodes whether clients of other nodes may wait for it
     */
    void onApplied(ClusterState table, boolean hasNodeOperations, boolean affectsOtherNodes) {
        if (!replicator.isLeader()) {
            return;
        }
        if (affectsOtherNodes || hasNodeOperations) {
            log.reportCommit();
        }
        if (!table.isUnshared()) {
            if (hasNodeOperations && mayRaiseLevel(table)) {
                // Before the clients of a new node get their first locks.
                raiseLevel(table);
            }
            return;
        }
        if (sharingTerm != table.term()) {
            sharingTerm = table.term();
            // The table does not change before it is shared, so this iterator stays valid.
            segments = table.locks().segments();
            number = -1;
        }
        if (table.sharedSegments() == number + 1 && segments.hasNext()) {
            segment = segments.next();
            number++;
            propose();
        }
    }

    private void propose() {
        replicator.propose(out -> EntryOperations.writeShare(out, number, !segments.hasNext(), segment));
        isLate = false;
    }

    void onCheck(long nowMicros) {
        checkedMicros = nowMicros;
    }

    void sweep(ClusterState table, long nowMicros) {
        long checkMicros = settings.checkInterval().toNanos() / 1_000;
        long elapsedMicros = replicator.elapsedMicros();
        if (!replicator.isLeader()) {
            return;
        }
        if (table.isUnshared()) {
            if (isLate && sharingTerm == table.term()) {
                propose();
            }
            isLate = true;
        } else if (mayRaiseLevel(table)) {
            raiseLevel(table);
        } else if (checkMicros > 0 && elapsedMicros >= 0 && nowMicros - checkedMicros >= checkMicros) {
            checkedMicros = nowMicros;
            // The number must be unique, whichever node leads and whatever the clocks do. Otherwise nodes would compare
            // digests of different moments, and healthy nodes would stop.
            long check = (table.term() << ELAPSED_BITS) + elapsedMicros;
            replicator.propose(out -> EntryOperations.writeCheck(out, check));
        }
    }

    private boolean mayRaiseLevel(ClusterState table) {
        int level = table.locks().level();
        return level < settings.maxLevel() && allSupport(table, level + 1);
    }

    private void raiseLevel(ClusterState table) {
        int next = table.locks().level() + 1;
        replicator.propose(out -> EntryOperations.writeRaiseLevel(out, next, settings.release()));
    }

    /** Whether every member knows the level. An absent member counts with its last announcement. */
    private boolean allSupport(ClusterState table, int level) {
        List<LogStatus.Member> members = log.status().members();
        return !members.isEmpty()
                && members.stream().allMatch(member -> {
                    KnownNode node = table.node(member.id());
                    return node != null && node.level >= level;
                });
    }
}
