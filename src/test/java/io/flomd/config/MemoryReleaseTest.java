package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.LogStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(ints = {3, 5, 7})
    void followersPauseMoreThanTenSecondsApart(int voters) {
        LogStatus log = status(LogStatus.Role.FOLLOWER, voters, 0);
        for (int node = 0; node < voters; node++) {
            List<Integer> own = secondsToPause(log, "n" + node);
            assertThat(own.stream().map(second -> second % 10).distinct())
                    .as("the phases of the timer at which the node gets a turn")
                    .hasSize(10);
            for (int other = 0; other < node; other++) {
                for (int second : secondsToPause(log, "n" + other)) {
                    assertThat(own).noneMatch(time -> Math.abs(time - second) <= 10);
                }
            }
        }
    }

    @Test
    void singleServerNeedsNoTurnAndLeaderGetsNone() {
        assertThat(secondsToPause(status(LogStatus.Role.LEADER, 1, 0), "n0")).hasSize(300);
        assertThat(secondsToPause(status(LogStatus.Role.LEADER, 3, 0), "n0")).isEmpty();
    }

    /** Returns the seconds of five minutes in which the node may pause. */
    private static List<Integer> secondsToPause(LogStatus log, String node) {
        return IntStream.range(0, 300)
                .filter(second -> MemoryRelease.mayPause(log, node, Instant.ofEpochSecond(second)))
                .boxed()
                .toList();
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
