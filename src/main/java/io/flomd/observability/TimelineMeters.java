package io.flomd.observability;

import io.flomd.journal.TimelineLimit;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Counts how often a limit makes the journal discard data of the console's timeline. Thread-safe. */
public final class TimelineMeters implements Consumer<TimelineLimit> {
    private final Map<TimelineLimit, SafeCounter> counters = new EnumMap<>(TimelineLimit.class);

    public TimelineMeters(Meters meters) {
        for (TimelineLimit limit : TimelineLimit.values()) {
            counters.put(limit, meters.counter(LockMeters.CONSOLE_LIMITS, "timeline-" + MeterNames.of(limit)));
        }
    }

    @Override
    public void accept(TimelineLimit limit) {
        Objects.requireNonNull(counters.get(limit)).increment();
    }
}
