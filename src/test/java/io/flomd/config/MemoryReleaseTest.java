package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.LogStatus;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryReleaseTest {
    private long processorNanos;
    private long tableBytes;
    private int collections;
    private LogStatus status = status(LogStatus.Role.LEADER, 1, 0);
    private final MemoryRelease release =
            new MemoryRelease(() -> processorNanos, () -> tableBytes, () -> status.mayPause(), () -> {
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

    @ParameterizedTest
    @CsvSource({"LEADER, 3, 0", "CANDIDATE, 3, 0", "FOLLOWER, 3, 1", "FOLLOWER, 2, 0", "FOLLOWER, 5, 2"})
    void postponesCollectionWhileAPauseCouldCauseAnElection(LogStatus.Role role, int voters, int silent) {
        status = status(role, voters, silent);
        pass(100, Duration.ZERO);
        assertThat(collections).isZero();

        status = status(LogStatus.Role.FOLLOWER, 3, 0);
        pass(1, Duration.ZERO);
        assertThat(collections).isEqualTo(1);
    }

    private static LogStatus status(LogStatus.Role role, int voters, int silent) {
        List<LogStatus.Member> members = IntStream.range(0, voters)
                .mapToObj(node -> new LogStatus.Member("n" + node, "", true, node < voters - silent, 0L))
                .toList();
        return new LogStatus(role, 1, "n0", 0, 0, members);
    }

    private void pass(int intervals, Duration processorTimeOfEach) {
        for (int interval = 0; interval < intervals; interval++) {
            processorNanos += processorTimeOfEach.toNanos();
            release.check();
        }
    }
}
