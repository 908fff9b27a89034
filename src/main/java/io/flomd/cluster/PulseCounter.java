package io.flomd.cluster;

import io.flomd.cluster.ReplicatedStateMachine.Pulse;
import org.jspecify.annotations.Nullable;

/** Maintains the engine's {@link Pulse}. Updates require the engine's lock, and any thread may read. */
final class PulseCounter {
    private final String ownId;
    private long count;

    /** A checksum that changes when a heartbeat of another node is applied. */
    private long heartbeats;

    private volatile @Nullable Pulse pulse;

    PulseCounter(String ownId) {
        this.ownId = ownId;
    }

    /** Must be called at least once per heartbeat interval. */
    void update(ClusterState state, long leaseMicros) {
        long latest = state.nodes().stream()
                .filter(node -> !node.id.equals(ownId))
                .mapToLong(node -> node.sentMicros)
                .sum();
        // No heartbeats are expected until the table serves clients.
        if (latest != heartbeats
                || !state.locks().rules().servesClients()
                || Quiescence.isUnused(state.locks().counts())) {
            count++;
        }
        heartbeats = latest;
        pulse = new Pulse(count, leaseMicros);
    }

    @Nullable
    Pulse pulse() {
        return pulse;
    }
}
