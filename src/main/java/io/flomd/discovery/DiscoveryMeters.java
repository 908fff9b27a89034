package io.flomd.discovery;

import io.flomd.observability.LockMeters;
import io.flomd.observability.MeterNames;
import io.flomd.observability.Meters;
import io.flomd.observability.SafeCounter;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Counts discovery datagrams by outcome. This class is thread-safe, and fast enough to keep up with a flood of
 * datagrams.
 */
public final class DiscoveryMeters implements DiscoveryListener {
    private static final String REPLIES = "max-replies-per-second";
    private static final String DATAGRAMS = "max-datagrams-per-second";

    private final Map<Outcome, SafeCounter> byOutcome = new EnumMap<>(Outcome.class);
    private final Meters meters;

    public DiscoveryMeters(Meters meters) {
        this.meters = meters;
        for (Outcome outcome : Outcome.values()) {
            byOutcome.put(outcome, meters.counter(LockMeters.DISCOVERY_REQUESTS, MeterNames.of(outcome)));
        }
        meters.registerLimit(REPLIES);
        meters.registerLimit(DATAGRAMS);
    }

    @Override
    public void datagram(Outcome outcome) {
        Objects.requireNonNull(byOutcome.get(outcome)).increment();
        if (outcome == Outcome.LIMITED) {
            meters.limitReached(REPLIES);
        }
    }

    @Override
    public void readLimitReached() {
        meters.limitReached(DATAGRAMS);
    }
}
