package io.flomd.journal;

/**
 * Lock statistics for one period. The rates are averages over the period, and the counts are taken at its end.
 *
 * @param atMicros end of the period, in microseconds since the epoch
 * @param waitMillisP50 median wait of granted requests that had to wait; NaN if there were none
 * @param waitMillisP99 99th percentile of these waits
 */
public record LockStats(
        long atMicros,
        double grantsPerSecond,
        double releasesPerSecond,
        long waiters,
        long holders,
        long sessions,
        double waitMillisP50,
        double waitMillisP99) {}
