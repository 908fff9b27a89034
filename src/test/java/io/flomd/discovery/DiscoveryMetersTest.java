package io.flomd.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.discovery.DiscoveryListener.Outcome;
import io.flomd.observability.MeterNames;
import io.flomd.observability.Meters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DiscoveryMetersTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Meters meters = new Meters(registry);
    private final DiscoveryMeters discovery = new DiscoveryMeters(meters);

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void countsDiscoveryRequestsByOutcome(Outcome outcome) {
        discovery.datagram(outcome);
        for (Outcome other : Outcome.values()) {
            assertThat(registry.get("flom.discovery.requests")
                            .tag("outcome", MeterNames.of(other))
                            .counter()
                            .count())
                    .isEqualTo(other == outcome ? 1 : 0);
        }
        assertThat(limit("max-replies-per-second")).isEqualTo(outcome == Outcome.LIMITED ? 1 : 0);
        assertThat(limit("max-datagrams-per-second")).isZero();
    }

    @ParameterizedTest
    @EnumSource(value = Outcome.class, names = "ANSWERED")
    void countsHowOftenDatagramRateLimitIsReached(Outcome outcome) {
        discovery.readLimitReached();
        discovery.datagram(outcome);
        assertThat(limit("max-datagrams-per-second")).isEqualTo(1);
        assertThat(limit("max-replies-per-second")).isZero();
    }

    private double limit(String limit) {
        return registry.get("flom.limits").tag("limit", limit).counter().count();
    }
}
