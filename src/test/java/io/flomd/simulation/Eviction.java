package io.flomd.simulation;

/**
 * An event that takes locks from a holder that is still working: a revocation, or a connection that something else has
 * closed. The guarantees depend on whether another fault gets in the way.
 */
final class Eviction {
    private static final long NEVER = Long.MAX_VALUE;

    final boolean isRevocation;
    final long startMicros;
    /** When the server has learned of the event, at the latest. */
    final long atMicros;

    private final ClientHost host;

    private boolean isDisturbed;
    private long cutOffMicros = NEVER;

    /** @param recoveryMicros for how long an earlier fault still counts, because the client may not have recovered */
    Eviction(boolean isRevocation, long nowMicros, long delayMicros, ClientHost host, long recoveryMicros) {
        this.isRevocation = isRevocation;
        this.atMicros = nowMicros + delayMicros;
        this.host = host;
        this.startMicros = nowMicros;
        this.isDisturbed = host.disturbedMicros > nowMicros - recoveryMicros;
        observe(nowMicros);
    }

    /** The news of a revocation needs a working server, whereas that of a closed connection needs only the network. */
    void observe(long nowMicros) {
        isDisturbed |= host.disturbedMicros > startMicros;
        if (isRevocation ? isDisturbed : host.isStranded()) {
            cutOffMicros = Math.min(cutOffMicros, nowMicros);
        }
    }

    /** Whether another fault has occurred, so that the times of guarantees.md do not apply. */
    boolean isDisturbed() {
        return isDisturbed;
    }

    /** Whether the holder was cut off from the news by this moment. */
    boolean wasHiddenBy(long micros) {
        return cutOffMicros != NEVER && cutOffMicros <= micros;
    }
}
