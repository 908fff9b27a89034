package io.flomd.raft;

import io.flomd.cluster.ReplicatedStateMachine.Pulse;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader holds up its cluster (ADR-14). Each term needs a new instance. Not thread-safe.
 *
 * <p>The leader is compared with its <i>successors</i>: the fastest followers that form a majority without it. The
 * longer they take to store an entry, the longer the leader may take, so equally slow disks cause no elections. Time is
 * counted in samples, so a pause of the whole process does not count against it.
 */
final class LeaderProgress {
    static final long SAMPLE_MILLIS = 250;

    /**
     * A leader may stall for the node lease divided by this number. The other nodes keep their clients four times as
     * long.
     */
    private static final int LEASE_DIVISOR = 5;

    private static final long MIN_PATIENCE_MILLIS = 1_000;

    private long nowMillis;
    private long appliedIndex = -1;
    private long appliedMillis;
    private long pulseCount = -1;
    private long pulseMillis;

    /** The entry with which the latency of the successors is measured. */
    private long probeIndex = -1;

    private long probeMillis;
    private boolean isProbing;
    private long latencyMillis;

    /** Why a leader does not serve. */
    enum Cause {
        DISK("its disk does not complete writes"),
        TABLE("its lock table does not apply log entries"),
        CALLS("most other nodes follow it but cannot call it; check that they can connect to its cluster port"),
        HEARTBEATS(
                "the heartbeats of the other nodes do not reach its log; check that they can connect to its cluster port");

        final String text;

        Cause(String text) {
            this.text = text;
        }
    }

    /**
     * The leader's state at one moment.
     *
     * @param last the index of the last entry in its log
     * @param flushed the index of the last entry on its disk
     * @param applied the index of the last entry that it has applied
     * @param replicated the index of the last entry that all successors have stored
     */
    record Sample(long last, long flushed, long applied, long replicated, Pulse pulse) {}

    /** Takes the next sample. Returns why the leader must resign, or null if it may stay. */
    @Nullable
    Cause check(Sample sample) {
        nowMillis += SAMPLE_MILLIS;
        measureLatency(sample);
        if (sample.applied != appliedIndex || sample.applied >= sample.replicated) {
            appliedIndex = sample.applied;
            appliedMillis = nowMillis;
        }
        if (sample.pulse.count() != pulseCount) {
            pulseCount = sample.pulse.count();
            pulseMillis = nowMillis;
        }
        // An entry can wait for the previous write before its own begins, so it can take twice the latency.
        long patienceMillis =
                Math.max(MIN_PATIENCE_MILLIS, sample.pulse.leaseMicros() / 1_000 / LEASE_DIVISOR) + 2 * latencyMillis;
        if (nowMillis - appliedMillis >= patienceMillis) {
            return sample.flushed <= sample.applied ? Cause.DISK : Cause.TABLE;
        }
        // Heartbeats get more time, because they are sent only at intervals and can be lost.
        return nowMillis - pulseMillis >= patienceMillis * 3 / 2 ? Cause.HEARTBEATS : null;
    }

    private void measureLatency(Sample sample) {
        if (!isProbing && sample.last > probeIndex) {
            isProbing = true;
            probeIndex = sample.last;
            probeMillis = nowMillis;
        }
        if (isProbing) {
            isProbing = sample.replicated < probeIndex;
            long ageMillis = nowMillis - probeMillis;
            latencyMillis = isProbing ? Math.max(latencyMillis, ageMillis) : ageMillis;
        }
    }
}
