package io.flomd.cluster;

import java.util.function.LongSupplier;

/** Decides when a node runs its periodic sweep and when it sends a heartbeat. Guarded by the engine's lock. */
final class HeartbeatSchedule {
    private static final int SWEEPS_PER_LEASE = 50;
    private static final long LONG_AGO = Long.MIN_VALUE / 2;

    private final ClusterSettings settings;
    private final MembershipLease lease;
    private final Quiescence quiescence;
    /** The lease time that the leader has set, or 0 before the first leader. */
    private final LongSupplier clusterLeaseMicros;

    private long lastHeartbeatMicros = LONG_AGO;
    private long lastSweepMicros = LONG_AGO;

    HeartbeatSchedule(
            ClusterSettings settings, MembershipLease lease, Quiescence quiescence, LongSupplier clusterLeaseMicros) {
        this.settings = settings;
        this.lease = lease;
        this.quiescence = quiescence;
        this.clusterLeaseMicros = clusterLeaseMicros;
    }

    /**
     * Returns this node's lease time or the leader's, whichever is shorter. The two can differ while a changed setting
     * is being rolled out.
     */
    long leaseMicros() {
        long ofCluster = clusterLeaseMicros.getAsLong();
        return ofCluster == 0 ? settings.leaseMicros() : Math.min(settings.leaseMicros(), ofCluster);
    }

    long renewMicros() {
        return Math.min(settings.renewMicros(), leaseMicros() / ClusterSettings.RENEWALS_IN_LEASE);
    }

    /** Returns the time until the next sweep. */
    long sweepMicros() {
        return quiescence.isQuiescent() ? renewMicros() : leaseMicros() / SWEEPS_PER_LEASE;
    }

    /** Returns whether a sweep is due, and records it if so. */
    boolean beginSweep(long now) {
        boolean isDue = now - lastSweepMicros >= leaseMicros() / SWEEPS_PER_LEASE;
        if (isDue) {
            lastSweepMicros = now;
        }
        return isDue;
    }

    /** A heartbeat is also due while the lease is unconfirmed, because effects are deferred until one is applied. */
    boolean isHeartbeatDue(long now, boolean servesClients) {
        return now - lastHeartbeatMicros >= renewMicros() || (servesClients && !lease.isConfirmed());
    }

    /** Records a heartbeat, and returns the time that it carries. */
    long beginHeartbeat() {
        lastHeartbeatMicros = lease.beginHeartbeat(leaseMicros());
        return lastHeartbeatMicros;
    }

    /** Makes the next sweep send a heartbeat, because the new leader has received none. */
    void onNewLeader() {
        lastHeartbeatMicros = LONG_AGO;
    }
}
