package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.table.LockCommand;
import io.flomd.table.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;

/**
 * Settings of a cluster node.
 *
 * @param node {@linkplain MemberIds member id} of this node
 * @param lease time without heartbeats after which the other nodes free the locks of this node's clients
 * @param renewInterval interval between heartbeats
 * @param limits used while this node leads
 * @param zone time zone of the lock table, if this node bootstraps the cluster
 * @param setsZone whether the zone was configured, and so replaces the table's when this node becomes leader
 * @param maxLevel maximum table level that this node allows
 * @param checkInterval interval between consistency checks; 0 for never
 * @param release release of this process, for error messages of earlier releases
 */
public record ClusterSettings(
        String node,
        Duration lease,
        Duration renewInterval,
        LockLimits limits,
        TableZone zone,
        boolean setsZone,
        int maxLevel,
        Duration checkInterval,
        String release) {
    /** Minimum number of heartbeats in a lease, so that some may be lost. */
    public static final int RENEWALS_IN_LEASE = 10;
    /** Minimum number of election timeouts in a lease, so that no client loses its locks when the leader changes. */
    public static final int ELECTIONS_IN_LEASE = 4;

    public static final int MAX_NAME_LENGTH = 63;

    /** @throws IllegalArgumentException if the name is empty or too long, or the lease too short for the interval */
    public ClusterSettings {
        String name = MemberIds.nameOf(node);
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "the name of a node has 1 to " + MAX_NAME_LENGTH + " characters, not " + name.length());
        }
        if (renewInterval.toMillis() < 1 || lease.compareTo(renewInterval.multipliedBy(RENEWALS_IN_LEASE)) < 0) {
            throw new IllegalArgumentException("a lease of " + lease.toMillis() + " ms is shorter than "
                    + RENEWALS_IN_LEASE + " renewals of " + renewInterval.toMillis()
                    + " ms: a few that are lost would cost all clients their locks");
        }
    }

    /**
     * Checks that the lease is long enough.
     *
     * @param electionTimeout maximum time that a follower waits for its leader
     * @throws IllegalArgumentException if it is too short
     */
    public void checkElectionTimeout(Duration electionTimeout) {
        if (lease.compareTo(electionTimeout.multipliedBy(ELECTIONS_IN_LEASE)) < 0) {
            throw new IllegalArgumentException("a lease of " + lease.toMillis() + " ms is shorter than "
                    + ELECTIONS_IN_LEASE + " election timeouts of " + electionTimeout.toMillis()
                    + " ms: clients could lose their locks when the leader changes");
        }
    }

    /** Returns these settings with the member id, which is known once the data directory is open. */
    public ClusterSettings ofMember(String id) {
        return new ClusterSettings(id, lease, renewInterval, limits, zone, setsZone, maxLevel, checkInterval, release);
    }

    /**
     * Returns the settings for a new term of this node.
     *
     * @param tableZone kept unless a zone is configured, because hosts may have different zones, and timestamps must
     *     not change with the leader
     */
    TermStart termStart(TableZone tableZone) {
        return new TermStart(leaseMicros(), new LockCommand.Configure(0, 0, limits, setsZone ? zone : tableZone));
    }

    long leaseMicros() {
        return lease.toNanos() / 1_000;
    }

    long renewMicros() {
        return renewInterval.toNanos() / 1_000;
    }
}
