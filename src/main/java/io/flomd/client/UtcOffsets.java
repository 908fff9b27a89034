package io.flomd.client;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * A time zone, which need not be one that Java knows. All times are seconds since 1970.
 *
 * <p><b>Internal:</b> public only for the {@code flom} command.
 */
@FunctionalInterface
public interface UtcOffsets {
    /** Returns by how many seconds the local time is ahead of UTC at this instant. */
    int at(long instant);

    static UtcOffsets of(ZoneId zone) {
        return instant ->
                zone.getRules().getOffset(Instant.ofEpochSecond(instant)).getTotalSeconds();
    }

    /**
     * Returns the instant at which the clocks show this time. A repeated time means its second occurrence, and a
     * skipped one is moved forward by the length of the gap.
     */
    default long instantOf(long localTime) {
        long day = Duration.ofDays(1).toSeconds();
        int later = at(localTime + day);
        return localTime - (at(localTime - later) == later ? later : at(localTime - day));
    }
}
