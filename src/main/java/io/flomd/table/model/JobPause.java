package io.flomd.table.model;

import io.flomd.resource.ResourceName;
import java.time.Duration;

/**
 * An operator's order that no attempt may begin.
 *
 * @param name a job, or a path above jobs
 * @param untilMillis when the pause ends, in milliseconds since the epoch
 */
public record JobPause(ResourceName name, long untilMillis, String reason) {
    public static final Duration MAX_TIME = Duration.ofDays(365);
}
