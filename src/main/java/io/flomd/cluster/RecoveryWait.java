package io.flomd.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The grace time after a restore or recovery. The recovered data may lack holders that trust a promise or a lease, so
 * the node accepts no client until they have stopped. Clients see an outage, because a refusal as busy would let them
 * skip their work. The caller must hold the engine's lock.
 */
final class RecoveryWait {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryWait.class);

    private final Supplier<@Nullable Duration> sinceRecovery;
    private final Duration grace;
    private @Nullable Long endMicros;

    /** @param sinceRecovery see {@link ReplicatedLog#sinceRecovery} */
    RecoveryWait(Supplier<@Nullable Duration> sinceRecovery, Duration grace) {
        this.sinceRecovery = sinceRecovery;
        this.grace = grace;
    }

    /**
     * Returns why the node must not accept clients yet, or null if it may. The node must be a member. Only the first
     * call depends on the wall clock, so a later jump of that clock does not shorten the wait.
     */
    @Nullable
    String reason(long monotonicMicros) {
        boolean isFirst = endMicros == null;
        if (endMicros == null) {
            Duration since = sinceRecovery.get();
            endMicros = monotonicMicros + (since == null ? 0 : TimeUnit.MICROSECONDS.convert(grace.minus(since)));
        }
        if (monotonicMicros >= endMicros) {
            return null;
        }
        String reason = "jobs that the restored data does not know may still be running, so clients must wait for "
                + (TimeUnit.MICROSECONDS.toSeconds(endMicros - monotonicMicros) + 1)
                + " more seconds (flom.cluster.restart-grace)";
        if (isFirst) {
            LOG.warn("{}", reason);
        }
        return reason;
    }
}
