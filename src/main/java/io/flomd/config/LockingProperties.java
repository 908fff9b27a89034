package io.flomd.config;

import io.flomd.engine.DeadlockDetector;
import io.flomd.table.TableLimit;
import java.time.ZoneId;
import java.util.Locale;
import org.hibernate.validator.constraints.Range;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits of the lock table.
 *
 * @param maxResources Maximum number of resources.
 * @param maxResourcesPerSource Maximum number of resources created from one address, or one /64 network of IPv6; 0 for
 *     no limit.
 * @param maxWaitersPerResource Maximum number of requests in the queue of one resource.
 * @param maxLocksPerSession Maximum number of locks that one connection holds or waits for.
 * @param maxOvertakes How often later requests may overtake a waiter; 0 for strict first come first served, -1 for no
 *     limit.
 * @param maxTimestampElements Elements that a timestamp resource remembers, so that it never grants one twice.
 * @param maxTableBytes Maximum bytes of heap for all resources, holders and waiters together.
 * @param maxPathLevels Maximum number of levels in a hierarchical name; a deeper name is refused with return code -14.
 * @param maxLeases Maximum number of leases; 0 allows none.
 * @param maxLeasesPerSource Maximum number of leases opened from one address, or one /64 network of IPv6; 0 for no
 *     limit.
 * @param deadlocks What happens to requests that wait for each other: end refuses the latest one, report only logs and
 *     counts them, ignore does not look for them.
 * @param timeZone Time zone of timestamp resources; empty for the one of the server. Nodes without this setting keep
 *     the zone of their cluster.
 */
@ConfigurationProperties("flom.locking")
public record LockingProperties(
        @DefaultValue("auto") @Range(min = 1, max = Integer.MAX_VALUE)
        AutoLimit maxResources,

        @DefaultValue("0") @Range(min = 0, max = Integer.MAX_VALUE)
        int maxResourcesPerSource,

        @DefaultValue("auto") @Range(min = 0, max = Integer.MAX_VALUE)
        AutoLimit maxWaitersPerResource,

        @DefaultValue("auto") @Range(min = 1, max = Integer.MAX_VALUE)
        AutoLimit maxLocksPerSession,

        @DefaultValue("16") @Range(min = -1, max = Integer.MAX_VALUE)
        int maxOvertakes,

        @DefaultValue("auto") @Range(min = 1, max = Integer.MAX_VALUE)
        AutoLimit maxTimestampElements,

        @DefaultValue("auto") @Range(min = 1024, max = 1_099_511_627_776L)
        AutoLimit maxTableBytes,

        @DefaultValue("64") @Range(min = 1, max = 1_000) int maxPathLevels,

        @DefaultValue("auto") @Range(min = 0, max = Integer.MAX_VALUE)
        AutoLimit maxLeases,

        @DefaultValue("auto") @Range(min = 0, max = Integer.MAX_VALUE)
        AutoLimit maxLeasesPerSource,

        @DefaultValue("end") @AllowedText(TextRule.DEADLOCKS)
        String deadlocks,

        @DefaultValue("") @AllowedText(TextRule.TIME_ZONE) String timeZone) {
    DeadlockDetector.Action onDeadlock() {
        return DeadlockDetector.Action.valueOf(deadlocks.toUpperCase(Locale.ROOT));
    }

    AutoLimit of(TableLimit limit) {
        return switch (limit) {
            case RESOURCES -> maxResources;
            case WAITERS_PER_RESOURCE -> maxWaitersPerResource;
            case LOCKS_PER_SESSION -> maxLocksPerSession;
            case OVERTAKES -> AutoLimit.valueOf(maxOvertakes);
            case TIMESTAMP_ELEMENTS -> maxTimestampElements;
            case TABLE_BYTES -> maxTableBytes;
            case PATH_LEVELS -> AutoLimit.valueOf(maxPathLevels);
            case RESOURCES_PER_SOURCE -> AutoLimit.valueOf(maxResourcesPerSource);
            case LEASES -> maxLeases;
            case LEASES_PER_SOURCE -> maxLeasesPerSource;
        };
    }

    ZoneId zone() {
        return timeZone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(timeZone);
    }
}
