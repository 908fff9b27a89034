package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.observability.Meters;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ApiMetersTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final ApiMeters meters = new ApiMeters(new Meters(registry));

    @ParameterizedTest
    @EnumSource(HttpEvent.class)
    void everyHttpEventUpdatesExactlyOneMeter(HttpEvent event) {
        meters.accept(event);

        assertThat(registry.getMeters())
                .filteredOn(meter -> meter.measure().iterator().next().getValue() != 0)
                .hasSize(1);
    }

    @Test
    void countsRevocationPreviewsThatAreOmittedForBeingTooLarge() {
        meters.accept(HttpEvent.PREVIEW_TOO_LARGE);

        assertThat(registry.get("flom.console.limits")
                        .tag("limit", "release-preview")
                        .counter()
                        .count())
                .isEqualTo(1);
    }
}
