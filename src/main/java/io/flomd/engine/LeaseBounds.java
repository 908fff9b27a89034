package io.flomd.engine;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.LeaseCommand;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits for what clients may request of leases.
 *
 * @param minTtl minimum time that a lease lives without a heartbeat
 * @param maxTtl maximum time that a lease lives without a heartbeat
 * @param maxHold maximum time for waiting, holding or keeping a lock
 * @param crashDelay time for which the locks of a crashed client stay held, so that its last writes can arrive
 */
public record LeaseBounds(Duration minTtl, Duration maxTtl, Duration maxHold, Duration crashDelay) {
    public LeaseBounds(Duration minTtl, Duration maxTtl, Duration maxHold) {
        this(minTtl, maxTtl, maxHold, Duration.ofSeconds(1));
    }

    /**
     * Checks a keep time. Returns null if it is allowed, and otherwise a description of the allowed values for use in
     * an error message.
     *
     * @param holdMillis time after which the lock ends; 0 for never
     */
    public static @Nullable String allowedKeep(long keepMillis, long holdMillis, ResourceName name) {
        if (holdMillis > 0 && keepMillis > holdMillis) {
            return "at most " + holdMillis + " ms (the hold time)";
        }
        return keepMillis > 0 && !LeaseCommand.Acquire.canKeep(name)
                ? "no keep time for sets, sequences and timestamps"
                : null;
    }
}
