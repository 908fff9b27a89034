package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.table.LockTable;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaderMaintenanceTest {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int CHECKS = 3;

    /**
     * If an earlier leader's clock was ahead, the table's time stands still until the current leader's clock catches
     * up. The numbers of consistency checks must be unique during that period too.
     */
    @Test
    void givesEachConsistencyCheckAUniqueId() {
        AtomicLong monotonicNanos = new AtomicLong();
        MemoryLog log = new MemoryLog();
        ClusterSettings settings = new ClusterSettings(
                "n1",
                Duration.ofHours(1),
                Duration.ofMinutes(1),
                ClusterSettings.LOSS_GRACE,
                Duration.ofMinutes(5),
                LockLimits.INITIAL,
                TableZone.UTC,
                false,
                LockTable.NEWEST_LEVEL,
                CHECK_INTERVAL,
                "test");
        try (ReplicatedEngine engine = SingleNode.start(
                settings,
                log,
                SingleNode.clock(() -> 1_000_000, monotonicNanos::get),
                (command, effects) -> {},
                (where, cause) -> {
                    throw new AssertionError(where, cause);
                })) {
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> {
                        // Advance the clock far enough to trigger the engine's next periodic sweep.
                        monotonicNanos.addAndGet(Duration.ofMinutes(1).toNanos());
                        return numbers(log).size() >= CHECKS;
                    });
            assertThat(engine.status().isReady()).isTrue();
        }
        assertThat(numbers(log)).doesNotHaveDuplicates();
    }

    private static List<Long> numbers(MemoryLog log) {
        List<Long> numbers = new ArrayList<>();
        ClusterState table = new ClusterState(new ClusterState.Listener() {
            @Override
            public void onApplied(LockCommand command, List<LockEffect> effects) {
                // Only the check numbers are of interest.
            }

            @Override
            public void onCheck(long number) {
                numbers.add(number);
            }
        });
        log.entries.forEach(entry -> table.apply(MemoryLog.TERM, entry));
        return numbers;
    }
}
