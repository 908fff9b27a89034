package io.flomd.cluster;

import io.flomd.table.SnapshotReader;
import io.flomd.table.SnapshotWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The lost epochs whose locks are kept until their clients must have given up. It is part of {@link ClusterState} from
 * table level 5 on, and uses that state's monotonic time. Not thread-safe.
 */
final class PendingReleases {
    /**
     * Clients that were disconnected need no time to notice the loss, so their grace period is divided by this number.
     * The result outlasts the default of {@code flom --kill-after}.
     */
    private static final int DISCONNECTED_DIVISOR = 5;

    /** The releases in the order of the losses. A release never overtakes an earlier one. */
    private final Deque<Release> releases = new ArrayDeque<>();

    /** How long the locks of an epoch that is lost from now on are kept. */
    long graceMicros = ClusterSettings.LOSS_GRACE.toNanos() / 1_000;

    /** @param lastCounter the counter of the last session of the lost epoch */
    record Release(int node, long lastCounter, long dueMicros) {}

    /** @param isDisconnected whether the node has closed the connections of the epoch in an orderly way */
    void add(int node, long lastCounter, boolean isDisconnected, long nowMicros) {
        long keptMicros = isDisconnected ? graceMicros / DISCONNECTED_DIVISOR : graceMicros;
        releases.add(new Release(node, lastCounter, nowMicros + keptMicros));
    }

    /** Returns when the next release is due, or {@link Long#MAX_VALUE} if there is none. */
    long nextDueMicros() {
        return releases.isEmpty() ? Long.MAX_VALUE : releases.getFirst().dueMicros;
    }

    /** Removes and returns the next release if it is due, and returns null otherwise. */
    @Nullable
    Release takeDue(long nowMicros) {
        return nextDueMicros() <= nowMicros ? releases.poll() : null;
    }

    /** Returns the highest session counter of the node that a pending release covers, or 0 if there is none. */
    long lastCounterOf(int node) {
        return releases.stream()
                .filter(release -> release.node == node)
                .mapToLong(Release::lastCounter)
                .max()
                .orElse(0);
    }

    void write(SnapshotWriter out) {
        out.writeLong(graceMicros);
        out.writeInt(releases.size());
        for (Release release : releases) {
            out.writeInt(release.node);
            out.writeLong(release.lastCounter);
            out.writeLong(release.dueMicros);
        }
    }

    void read(SnapshotReader in) {
        graceMicros = in.readLong();
        for (int left = in.readCount(); left > 0; left--) {
            releases.add(new Release(in.readInt(), in.readLong(), in.readLong()));
        }
    }
}
