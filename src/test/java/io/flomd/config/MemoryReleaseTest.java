package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MemoryReleaseTest {
    private long processorNanos;
    private long tableBytes;
    private int collections;
    private final MemoryRelease release = new MemoryRelease(() -> processorNanos, () -> tableBytes, () -> {
        collections++;
        processorNanos += MemoryRelease.INTERVAL.toNanos();
    });

    @AfterEach
    void close() {
        release.close();
    }

    @Test
    void runsSingleGarbageCollectionWhenServerBecomesIdleAfterStartup() {
        pass(MemoryRelease.IDLE_INTERVALS - 1, MemoryRelease.BUSY);
        assertThat(collections).isZero();

        pass(100, MemoryRelease.BUSY);
        assertThat(collections).isEqualTo(1);
    }

    @Test
    void collectsGarbageOnlyAfterBurstOfActivityEnds() {
        for (int burst = 0; burst < 3; burst++) {
            pass(100, MemoryRelease.BUSY.plusNanos(1));
            assertThat(collections).isEqualTo(burst);

            pass(MemoryRelease.IDLE_INTERVALS, Duration.ZERO);
            assertThat(collections).isEqualTo(burst + 1);
        }
    }

    @Test
    void doesNotTriggerIdleGarbageCollectionWhileLockTableIsLarge() {
        tableBytes = MemoryRelease.MAX_TABLE_BYTES + 1;
        pass(100, Duration.ZERO);
        assertThat(collections).isZero();

        tableBytes = MemoryRelease.MAX_TABLE_BYTES;
        pass(MemoryRelease.IDLE_INTERVALS, Duration.ZERO);
        assertThat(collections).isEqualTo(1);
    }

    private void pass(int intervals, Duration processorTimeOfEach) {
        for (int interval = 0; interval < intervals; interval++) {
            processorNanos += processorTimeOfEach.toNanos();
            release.check();
        }
    }
}
