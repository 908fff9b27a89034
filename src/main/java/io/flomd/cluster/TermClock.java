package io.flomd.cluster;

import java.util.function.BooleanSupplier;

/**
 * Measures how long this node has been the leader. Client leases expire by this time.
 *
 * <p>Clients cannot renew their leases while the log stands still. A cluster then replaces its leader, and the time
 * without a leader does not count. Nobody replaces a sole voter, so its clock stops instead. That is safe, because a
 * slow clock can only make a lease last longer than its client assumes.
 *
 * <p>All arguments are monotonic times. Not thread-safe.
 */
final class TermClock {
    private final long patienceMicros;
    private final BooleanSupplier isSoleVoter;
    private long zeroMicros;

    /** The time at which the clock of a sole voter stops, unless the log makes progress. */
    private long stopMicros;

    /** @param patienceMicros how long the clock runs without progress; more than the time between two heartbeats */
    TermClock(long patienceMicros, BooleanSupplier isSoleVoter) {
        this.patienceMicros = patienceMicros;
        this.isSoleVoter = isSoleVoter;
    }

    void begin(long nowMicros) {
        zeroMicros = nowMicros;
        stopMicros = nowMicros + patienceMicros;
    }

    void onProgress(long nowMicros) {
        skipPause(nowMicros);
        stopMicros = nowMicros + patienceMicros;
    }

    long elapsedMicros(long nowMicros) {
        skipPause(nowMicros);
        return nowMicros - zeroMicros;
    }

    private void skipPause(long nowMicros) {
        if (nowMicros > stopMicros) {
            if (isSoleVoter.getAsBoolean()) {
                zeroMicros += nowMicros - stopMicros;
            }
            stopMicros = nowMicros;
        }
    }
}
