package io.flomd.cluster;

import io.flomd.cluster.EntryCodec.TermStart;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;

/**
 * The settings of a cluster node's engine.
 *
 * @param node the {@linkplain MemberIds member id} of this node
 * @param lease the time without heartbeats after which the other nodes consider this node lost
 * @param renewInterval the interval between heartbeats
 * @param lossGrace how long the cluster keeps the locks of a lost node while this node is the leader. Only simulations
 *     use a value other than {@link #LOSS_GRACE}
 * @param limits the table limits that apply while this node is the leader
 * @param zone the time zone of the lock table, if this node bootstraps the cluster
 * @param setsZone whether the zone was configured explicitly, in which case it replaces the table's zone when this node
 *     becomes the leader
 * @param maxLevel the highest table level that this node allows
 * @param restartGrace how long the clients of a stopping node keep their locks; 0 promises nothing
 * @param checkInterval the interval between consistency checks; 0 disables them
 * @param release the flomd release that this process runs. If this node raises the table level, nodes that do not
 *     support the new level show this release in their error messages
 */
public record ClusterSettings(
        String node,
        Duration lease,
        Duration renewInterval,
        Duration lossGrace,
        Duration restartGrace,
        LockLimits limits,
        TableZone zone,
        boolean setsZone,
        int maxLevel,
        Duration checkInterval,
        String release) {
    /**
     * The lease time must span at least this many heartbeat intervals, so that a node keeps its lease even if some
     * heartbeats are lost.
     */
    public static final int RENEWALS_IN_LEASE = 10;
    /**
     * The lease time must span at least this many election timeouts, so that clients keep their locks while a new
     * leader is elected.
     */
    public static final int ELECTIONS_IN_LEASE = 4;

    /**
     * The time after which the clients of a lost node must have given up their locks. A client notices a silent server
     * within 30 seconds, and kills its job at most 5 seconds later. Every cluster starts with this value, so changing
     * it requires a new table level.
     */
    public static final Duration LOSS_GRACE = Duration.ofSeconds(35);

    public static final int MAX_NAME_LENGTH = 63;

    /**
     * @throws IllegalArgumentException if the name is empty or too long, or if the lease time is too short for the
     *     heartbeat interval
     */
    public ClusterSettings {
        String name = MemberIds.nameOf(node);
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "a node name must have 1 to " + MAX_NAME_LENGTH + " characters, not " + name.length());
        }
        if (!restartGrace.isZero() && restartGrace.toMinutes() < 1) {
            throw new IllegalArgumentException(
                    "flom.cluster.restart-grace is " + restartGrace.toMillis()
                            + " ms, but must be 0s or at least 1m, because a client that misses the promise needs time to stop");
        }
        if (renewInterval.toMillis() < 1 || lease.compareTo(renewInterval.multipliedBy(RENEWALS_IN_LEASE)) < 0) {
            throw new IllegalArgumentException("a lease of " + lease.toMillis() + " ms is shorter than "
                    + RENEWALS_IN_LEASE + " renewals of " + renewInterval.toMillis()
                    + " ms: a few missed renewals would cost all clients their locks");
        }
    }

    /**
     * Checks that the lease time is long enough to outlast an election.
     *
     * @param electionTimeout maximum time that a follower waits for its leader
     * @throws IllegalArgumentException if the lease time is too short
     */
    public void checkElectionTimeout(Duration electionTimeout) {
        if (lease.compareTo(electionTimeout.multipliedBy(ELECTIONS_IN_LEASE)) < 0) {
            throw new IllegalArgumentException("a lease of " + lease.toMillis() + " ms is shorter than "
                    + ELECTIONS_IN_LEASE + " election timeouts of " + electionTimeout.toMillis()
                    + " ms: clients could lose their locks when the leader changes");
        }
    }

    /**
     * Returns a copy of these settings with the given member id. The id is set afterwards because it is not known until
     * the data directory has been opened.
     */
    public ClusterSettings ofMember(String id) {
        return new ClusterSettings(
                id,
                lease,
                renewInterval,
                lossGrace,
                restartGrace,
                limits,
                zone,
                setsZone,
                maxLevel,
                checkInterval,
                release);
    }

    /**
     * Returns the settings that this node writes into the first entry of its term.
     *
     * @param tableZone the table's current time zone. If no zone is configured, the table keeps this one. The host's
     *     zone is not used, because timestamps must not change when a host in another zone becomes the leader
     */
    TermStart termStart(TableZone tableZone) {
        return new TermStart(leaseMicros(), new LockCommand.Configure(0, 0, limits, setsZone ? zone : tableZone));
    }

    long leaseMicros() {
        return lease.toNanos() / 1_000;
    }

    long lossGraceMicros() {
        return lossGrace.toNanos() / 1_000;
    }

    long renewMicros() {
        return renewInterval.toNanos() / 1_000;
    }
}
