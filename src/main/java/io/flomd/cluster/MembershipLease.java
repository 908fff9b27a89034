package io.flomd.cluster;

import io.flomd.engine.SlewingClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;

/**
 * The period in which this node may assume that its clients still hold their locks. It keeps a partitioned or frozen
 * node from answering clients after the cluster has given their locks to others. It is unrelated to the leases that
 * clients open.
 *
 * <p>The node sends heartbeats through the replicated log. The cluster releases the node's locks one lease time after
 * it <i>applied</i> the last heartbeat. This class counts from when that heartbeat was <i>sent</i>, and expires after
 * four fifths of the lease time. The node therefore always stops first. The remaining fifth allows for clock drift,
 * pauses, and the time to close connections.
 *
 * <p>The monotonic clock stops while the host is suspended, so the lease could appear valid long after it has expired.
 * The wall clock does not stop. A heartbeat therefore confirms the lease only while the offset between the two clocks
 * is what it was when the heartbeat was sent. Setting the wall clock looks the same as a suspend, and only delays
 * answers until the next heartbeat.
 *
 * <p>Note that "not expired" is weaker than "confirmed". A node keeps its sessions until {@link #isExpired}, but may
 * deliver effects only while {@link #isConfirmed}. {@link Quiescence} uses that gap on purpose, through {@link #pause}.
 *
 * <p>The lease of a {@linkplain ReplicatedLog#isSoleVoter sole voter} is always confirmed, because no other node can
 * release its locks. Its heartbeats continue, and decide again from the moment at which a second voter is in its log.
 *
 * <p>Changes require the engine's lock. Any thread may read.
 */
final class MembershipLease {
    /** The reason that is reported when the node stops serving clients because this lease has expired. */
    static final String EXPIRY_REASON = "this node's heartbeats did not reach the other nodes in time";

    /**
     * The lease time is divided into this many equal parts. The node stops serving clients when the last part begins,
     * which leaves that part as a safety margin.
     */
    private static final int PARTS = 5;
    /**
     * Determines how long a suspend or how large a clock jump is tolerated: at most the lease time divided by this
     * number.
     */
    private static final int SUSPEND_TOLERANCE_DIVISOR = 50;

    private static final Confirmation NONE = new Confirmation(Long.MIN_VALUE / 2, 0, 0, Long.MIN_VALUE / 2);

    private final SlewingClock clock;
    private final BooleanSupplier isSoleVoter;
    /** The last confirmed heartbeat and all later ones, oldest first. */
    private final Deque<Heartbeat> heartbeats = new ArrayDeque<>();

    private volatile Confirmation confirmation = NONE;

    private record Heartbeat(long sentMicros, long wallOffsetMicros) {}

    /**
     * @param pausedUntilMicros the time at which the lease expires if it is {@linkplain #pause paused}; a paused lease
     *     does not count as confirmed
     */
    private record Confirmation(long endMicros, long wallOffsetMicros, long toleranceMicros, long pausedUntilMicros) {}

    MembershipLease(SlewingClock clock, BooleanSupplier isSoleVoter) {
        this.clock = clock;
        this.isSoleVoter = isSoleVoter;
    }

    /**
     * Ends the lease. If a heartbeat that was sent earlier is applied later, that heartbeat can still start a new
     * lease.
     */
    void reset() {
        confirmation = NONE;
    }

    /**
     * Pauses the lease: it is no longer confirmed, but it does not expire until its usual duration has passed again.
     * During the pause, the node accepts requests but delivers no effects until a new heartbeat is applied. This method
     * may be called only while no client of this node holds a lock.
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
     * Records a heartbeat. Must be called before the heartbeat is sent.
     *
     * @return the monotonic time to put into the heartbeat
     */
    long beginHeartbeat(long leaseMicros) {
        long nowMicros = clock.monotonicMicros();
        heartbeats.removeIf(heartbeat -> heartbeat.sentMicros <= nowMicros - leaseMicros);
        heartbeats.add(new Heartbeat(nowMicros, clock.wallOffsetMicros()));
        return nowMicros;
    }

    /** Renews the lease after the heartbeat that was sent at {@code sentMicros} has been applied. */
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

    boolean isSoleVoter() {
        return isSoleVoter.getAsBoolean();
    }

    boolean isExpired() {
        return remainingMicros() == 0 && !isSoleVoter();
    }

    boolean isConfirmed() {
        return isRenewed() || isSoleVoter();
    }

    /** Whether a recent heartbeat has been applied, and the host has not been suspended since it was sent. */
    boolean isRenewed() {
        Confirmation last = confirmation;
        return clock.monotonicMicros() < last.endMicros
                && Math.abs(clock.wallOffsetMicros() - last.wallOffsetMicros) <= last.toleranceMicros;
    }

    /** Returns the time for which the last heartbeat or pause still covers this node, which is never negative. */
    long remainingMicros() {
        Confirmation last = confirmation;
        return Math.max(0, Math.max(last.endMicros, last.pausedUntilMicros) - clock.monotonicMicros());
    }
}
