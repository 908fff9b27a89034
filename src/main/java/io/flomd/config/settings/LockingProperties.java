package io.flomd.config.settings;

import io.flomd.engine.DeadlockDetector;
import io.flomd.table.model.TableLimit;
import java.time.ZoneId;
import java.util.Locale;
import org.hibernate.validator.constraints.Range;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits and policies of the lock table.
 *
 * @param maxResources Maximum number of resources.
 * @param maxResourcesPerSource Maximum number of resources that can be created from one source; 0 means no limit.
 * @param maxWaitersPerResource Maximum number of requests in one resource's queue.
 * @param maxLocksPerSession Maximum number of locks that one session can hold or wait for.
 * @param maxOvertakes Maximum number of times that newer requests can overtake a waiting request. Use 0 for strict FIFO
 *     order, or -1 for no limit.
 * @param maxTimestampElements Maximum number of past values that a timestamp resource stores in order to prevent
 *     duplicates.
 * @param maxTableBytes Limit on the heap memory used by all resources, holders and waiters, in bytes.
 * @param maxPathLevels Maximum number of levels in a hierarchical name. Deeper names are refused with return code -14.
 * @param maxLeases Maximum number of leases; 0 disables leases.
 * @param maxLeasesPerSource Maximum number of leases opened by one source; 0 means no limit.
 * @param deadlocks How deadlocks are handled: "end" refuses the newest request, "report" just logs and counts the
 *     deadlock, and "ignore" disables detection.
 * @param timeZone Time zone of timestamp resources, such as Europe/Rome. By default, a server in memory uses its host's
 *     zone, and a cluster continues to use the zone stored in its lock table.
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
    public DeadlockDetector.Action onDeadlock() {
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

    public ZoneId zone() {
        return timeZone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(timeZone);
    }
}
