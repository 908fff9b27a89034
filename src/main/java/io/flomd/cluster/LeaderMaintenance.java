package io.flomd.cluster;

import java.util.Collections;
import java.util.Iterator;

/**
 * The leader's background duties: it shares its table after an upgrade from level 1, raises the table level as far as
 * the {@link LevelPolicy} allows, sets the grace period for lost nodes, and starts consistency checks. The caller must
 * hold the engine's lock.
 */
final class LeaderMaintenance {
    private static final byte[] NOTHING = {};
    /**
     * The number of low bits in the id of a consistency check that hold the time since the leader was elected. 40 bits
     * are enough for about 13 days in microseconds.
     */
    private static final int ELAPSED_BITS = 40;

    private final ClusterSettings settings;
    private final ReplicatedLog log;
    private final CommandReplicator replicator;
    private final LevelPolicy levels;
    private long sharingTerm;
    private Iterator<byte[]> segments = Collections.emptyIterator();
    /** The table segment that the leader proposed most recently. {@link #number} is the index of that segment. */
    private byte[] segment = NOTHING;

    private int number;
    /**
     * Whether {@link #segment} had already been proposed at the previous periodic check and has still not been applied.
     * If so, the proposal may have been lost.
     */
    private boolean isLate;

    private long checkedMicros;
    private long lastCheck;

    LeaderMaintenance(ClusterSettings settings, ReplicatedLog log, CommandReplicator replicator, LevelPolicy levels) {
        this.settings = settings;
        this.log = log;
        this.replicator = replicator;
        this.levels = levels;
    }

    /**
     * Called after each entry. Does nothing unless this node is the leader.
     *
     * @param hasNodeOperations whether the entry contained any operation other than client commands
     * @param affectsOtherNodes whether clients of other nodes may be waiting for the entry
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
                // Raise the table level now instead of at the next periodic check, so that the level is raised before
                // the clients of a new node get their first locks.
                raiseLevel(table);
            }
            return;
        }
        if (sharingTerm != table.term()) {
            sharingTerm = table.term();
            // The table is frozen until all its segments have been sent to the other nodes, so this iterator stays
            // valid.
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
        } else if (table.locks().rules().servesClients() && table.lossGraceMicros() != settings.lossGraceMicros()) {
            replicator.propose(out -> EntryOperations.writeSetLossGrace(out, settings.lossGraceMicros()));
        } else if (checkMicros > 0 && elapsedMicros >= 0 && nowMicros - checkedMicros >= checkMicros) {
            checkedMicros = nowMicros;
            // The check number must be unique across leaders and clock changes. Otherwise digests from different points
            // in the log could be compared, and healthy nodes would stop.
            // The elapsed time alone is not unique, because it stands still while a sole voter pauses.
            long check = Math.max(lastCheck + 1, (table.term() << ELAPSED_BITS) + elapsedMicros);
            lastCheck = check;
            replicator.propose(out -> EntryOperations.writeCheck(out, check));
        }
    }

    private boolean mayRaiseLevel(ClusterState table) {
        return table.locks().level() < settings.maxLevel() && table.locks().level() < allowedLevel(table);
    }

    private int allowedLevel(ClusterState table) {
        return levels.allowedLevel(table, log.status().ids(), replicator.elapsedMicros());
    }

    /** Takes all steps in one entry, so that nothing happens at the table levels in between. */
    private void raiseLevel(ClusterState table) {
        int current = table.locks().level();
        int allowed = allowedLevel(table);
        replicator.propose(out -> {
            for (int next = current + 1; next <= allowed; next++) {
                EntryOperations.writeRaiseLevel(out, next, settings.release());
            }
        });
    }
}
