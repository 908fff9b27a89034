package io.flomd.cron;

import java.util.function.LongToIntFunction;

/**
 * Converts between instants and local times, both in seconds since 1970. A look-up may start a process, so this class
 * asks its zone about the same few instants each time, and assumes that no change is undone within six days.
 */
record LocalClock(LongToIntFunction zone) {
    private static final long DAY = 86_400;
    private static final long STEADY_SECONDS = 1 << 19;

    int offsetAt(long instant) {
        long span = STEADY_SECONDS;
        long from = Math.floorDiv(instant, span) * span;
        while (span > 1 && zone.applyAsInt(from) != zone.applyAsInt(from + span)) {
            span /= 2;
            from += instant >= from + span ? span : 0;
        }
        return zone.applyAsInt(from);
    }

    /** Whether the clocks show this time at this instant. */
    boolean shows(long localTime, long instant) {
        return instant + offsetAt(instant) == localTime;
    }

    /** Returns the first instant at which the clocks show this time, or at which they jump over it. */
    long first(long localTime) {
        long early = localTime - Math.max(offsetAt(localTime - DAY), offsetAt(localTime + DAY));
        long late = localTime - Math.min(offsetAt(localTime - DAY), offsetAt(localTime + DAY));
        if (shows(localTime, early)) {
            return early;
        }
        while (!shows(localTime, late) && late - early > 1) {
            long middle = (early + late) / 2;
            if (middle + offsetAt(middle) < localTime) {
                early = middle;
            } else {
                late = middle;
            }
        }
        return late;
    }

    /** Like {@link #first}, but a time that the clocks show twice means its second occurrence. */
    long last(long localTime) {
        long late = localTime - offsetAt(localTime + DAY);
        return shows(localTime, late) ? late : first(localTime);
    }
}
