package io.flomd.cluster;

import io.flomd.engine.SlewingClock;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Lease during which this node may assume that its clients have their locks. It begins when the node sends a heartbeat,
 * counts once that heartbeat was applied, and ends before the other nodes free the locks. The time between covers
 * clocks of different speed, pauses, and the closing of connections.
 *
 * <p>The monotonic clock stands still while the host sleeps; the wall clock does not. So a heartbeat confirms the lease
 * only while the difference between the two stays the same. Otherwise the lease needs the next heartbeat.
 *
 * <p>The engine's lock guards changes; any thread may read.
 */
final class MembershipLease {
    /** Equal parts of a lease. During the last one the node must not serve clients. */
    private static final int PARTS = 5;
    /** The host may sleep unnoticed for one part in this number of a lease. */
    private static final int SUSPEND_TOLERANCE_DIVISOR = 50;

    private static final Confirmation NONE = new Confirmation(Long.MIN_VALUE / 2, 0, 0, Long.MIN_VALUE / 2);

    private final SlewingClock clock;
    /** Heartbeats from the last confirmed one on. */
    private final Deque<Heartbeat> heartbeats = new ArrayDeque<>();

    private volatile Confirmation confirmation = NONE;

    private record Heartbeat(long sentMicros, long wallOffsetMicros) {}

    /** @param pausedUntilMicros end of a {@linkplain #pause paused} lease, which is not confirmed */
    private record Confirmation(long endMicros, long wallOffsetMicros, long toleranceMicros, long pausedUntilMicros) {}

    MembershipLease(SlewingClock clock) {
        this.clock = clock;
    }

    /** Ends the lease. Heartbeats that were already sent may begin the next one. */
    void reset() {
        confirmation = NONE;
    }

    /**
     * Withdraws the confirmation, but keeps the lease from ending for its usual length. The node then accepts requests,
     * and delivers nothing until a later heartbeat is applied. Allowed only while no client of this node holds a lock.
     */
    void pause(long leaseMicros) {
        heartbeats.clear();
        confirmation = new Confirmation(NONE.endMicros, 0, 0, clock.monotonicMicros() + usablePart(leaseMicros));
    }

    boolean isPaused() {
        return clock.monotonicMicros() < confirmation.pausedUntilMicros;
    }

    private static long usablePart(long leaseMicros) {
        return leaseMicros / PARTS * (PARTS - 1);
    }

    /**
     * Records a heartbeat. Must be called before it is sent.
     *
     * @return its monotonic time
     */
    long beginHeartbeat(long leaseMicros) {
        long nowMicros = clock.monotonicMicros();
        heartbeats.removeIf(heartbeat -> heartbeat.sentMicros <= nowMicros - leaseMicros);
        heartbeats.add(new Heartbeat(nowMicros, clock.wallOffsetMicros()));
        return nowMicros;
    }

    /** Renews the lease, because the heartbeat of that time was applied. */
    void onConfirmed(long sentMicros, long leaseMicros) {
        heartbeats.removeIf(heartbeat -> heartbeat.sentMicros < sentMicros);
        Heartbeat confirmed = heartbeats.peek();
        if (confirmed != null && confirmed.sentMicros == sentMicros) {
            confirmation = new Confirmation(
                    Math.max(confirmation.endMicros, sentMicros + usablePart(leaseMicros)),
                    confirmed.wallOffsetMicros,
                    leaseMicros / SUSPEND_TOLERANCE_DIVISOR,
                    NONE.pausedUntilMicros);
        }
    }

    boolean isExpired() {
        return remainingMicros() == 0;
    }

    /** Whether the lease is valid, and the host has not slept since the last confirmed heartbeat. */
    boolean isConfirmed() {
        Confirmation last = confirmation;
        return clock.monotonicMicros() < last.endMicros
                && Math.abs(clock.wallOffsetMicros() - last.wallOffsetMicros) <= last.toleranceMicros;
    }

    /** Remaining time; 0 if the lease is over. */
    long remainingMicros() {
        Confirmation last = confirmation;
        return Math.max(0, Math.max(last.endMicros, last.pausedUntilMicros) - clock.monotonicMicros());
    }
}
