package io.flomd.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import org.junit.jupiter.api.Test;

class RecentByNameTest {
    private static final int CAPACITY = RecentByName.MIN_OVERLOAD;
    private static final long NOW = 1_000_000;
    private static final ResourceName QUIET = ResourceName.of("quiet");

    private int dropped;
    private final RecentByName<Long> times =
            new RecentByName<Long>(CAPACITY, 10, time -> time, 0, () -> {}, () -> dropped++).skippingWhenOverloaded();

    @Test
    void storesNewEntriesWhileLoadIsJustBelowLimit() {
        addToDistinctNames(2 * CAPACITY - 1);

        times.add(QUIET, NOW + 1);

        assertThat(times.get(QUIET).items).containsExactly(NOW + 1);
    }

    @Test
    void dropsNewHistoryEntriesWhileTooManyResourcesAreActive() {
        addToDistinctNames(2 * CAPACITY);

        times.add(QUIET, NOW + 1);
        times.add(QUIET, NOW + RecentByName.WINDOW_MICROS);

        assertThat(times.get(QUIET).items).containsExactly(NOW + RecentByName.WINDOW_MICROS);
        assertThat(times.completeSinceMicros()).isEqualTo(NOW + 1);
        assertThat(dropped).isEqualTo(CAPACITY + 2);
    }

    @Test
    void keepsHistoryOfQuietResourceWhenAnotherResourceIsVeryBusy() {
        for (int i = 0; i < 10 * CAPACITY; i++) {
            times.add(ResourceName.of("busy"), NOW);
        }

        times.add(QUIET, NOW);

        assertThat(times.get(QUIET).items).containsExactly(NOW);
        assertThat(dropped).isZero();
    }

    private void addToDistinctNames(int count) {
        for (int i = 0; i < count; i++) {
            times.add(ResourceName.of("name" + i), NOW);
        }
    }
}
