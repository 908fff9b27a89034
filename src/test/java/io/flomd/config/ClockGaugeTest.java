package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.DeadlineTimer;
import io.flomd.engine.EngineClock;
import io.flomd.engine.SlewingClock;
import io.flomd.engine.StandaloneEngine;
import io.flomd.observability.Meters;
import io.flomd.table.LockTable;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClockGaugeTest {
    @Test
    void reportsHostClockOffsetInSeconds() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        AtomicLong differenceMicros = new AtomicLong(1_500_000);
        SlewingClock clock = new SlewingClock(EngineClock.WALL, System::nanoTime) {
            @Override
            public long differenceMicros() {
                return differenceMicros.get();
            }
        };
        LockTable table = new LockTable(LockLimits.INITIAL, TableZone.UTC, 1);
        try (StandaloneEngine engine = new StandaloneEngine(
                table, clock, new DeadlineTimer(clock), 0, (command, effects) -> {}, (where, cause) -> {})) {
            new ObservabilityConfiguration().lockTableGauges(new Meters(registry), engine, clock);
            assertThat(registry.get("flom.clock.difference").gauge().value()).isEqualTo(1.5);
            differenceMicros.set(-250_000);
            assertThat(registry.get("flom.clock.difference").gauge().value()).isEqualTo(-0.25);
        }
    }
}
