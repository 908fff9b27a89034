package io.flomd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.Seeds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks that the engine's clock stays within 10% of the monotonic clock's speed when the wall clock is changed. */
class SlewingClockTest {
    private static final long SECOND = 1_000_000;
    private static final long MINUTE = 60 * SECOND;
    private static final long HOUR = 60 * MINUTE;
    private static final long START = 1_767_581_520_000_000L;

    private long monotonicMicros;
    private long wallErrorMicros;
    private final SlewingClock clock = clock();

    @Test
    void followsWallClockThatRunsNormally() {
        for (int i = 0; i < 1_000; i++) {
            monotonicMicros += 1 + i * 977;
            assertThat(clock.nowMicros()).isEqualTo(wallMicros());
        }
    }

    @Test
    void keepsAdvancingWhenWallClockJumpsForwardAndBack() {
        wallErrorMicros = HOUR / 2;
        requirePace(300, 1_100_000);
        wallErrorMicros = 0;
        requirePace(290, 900_000);
        // By running slowly, the engine's clock gives up the time that it gained while the wall clock was ahead.
        pass(60 * SECOND);
        assertThat(clock.nowMicros()).isEqualTo(wallMicros());
    }

    @Test
    void canBeMovedForwardButNotBackward() {
        long before = clock.nowMicros();
        clock.advanceTo(before - 1);
        assertThat(clock.nowMicros()).isEqualTo(before);
        clock.advanceTo(before + 100 * SECOND);
        assertThat(clock.nowMicros()).isEqualTo(before + 100 * SECOND);
        requirePace(10, 900_000);
    }

    @Test
    void slowsDownButKeepsRunningWhenWallClockIsSetBack() {
        wallErrorMicros = -100 * SECOND;
        assertThat(clock.differenceMicros()).isEqualTo(-100 * SECOND);
        requirePace(999, 900_000);
        assertThat(clock.differenceMicros()).isEqualTo(-SECOND / 10);
        pass(2 * SECOND);
        assertThat(clock.nowMicros()).isEqualTo(wallMicros());
        requirePace(10, SECOND);
    }

    @Test
    void catchesUpGraduallyWhenWallClockIsAhead() {
        wallErrorMicros = HOUR;
        requirePace(1_000, 1_100_000);
    }

    @Test
    void followsLargeForwardJumpOfWallClockAfterOneMinute() {
        long before = clock.nowMicros();
        wallErrorMicros = 2 * HOUR;
        pass(61 * SECOND);
        // The clock starts timing the confirmation period when it first sees that the wall clock is far ahead.
        assertThat(clock.nowMicros() - before).isEqualTo(61 * SECOND * 11 / 10);
        requirePace(59, 1_100_000);
        pass(SECOND);
        assertThat(clock.nowMicros()).isEqualTo(wallMicros());
    }

    @Test
    void doesNotFollowBriefForwardJumpOfWallClock() {
        for (int i = 0; i < 5; i++) {
            wallErrorMicros = 100_000 * HOUR;
            requirePace(59, 1_100_000);
            wallErrorMicros = 0;
            requirePace(10, 900_000);
        }
    }

    @Test
    void runsSlowerInsteadOfJumpingWhenWallClockIsSetBack() {
        wallErrorMicros = 24 * HOUR;
        for (int i = 0; i < 61; i++) {
            pass(SECOND);
            clock.nowMicros();
        }
        assertThat(clock.nowMicros()).isEqualTo(wallMicros());
        wallErrorMicros = 0;
        requirePace(600, 900_000);
    }

    @Test
    void clockSpeedStaysWithinTenPercentOfRealTimeDespiteWallClockJumps() {
        Seeds.checkEach(200, random -> {
            wallErrorMicros = 0;
            SlewingClock any = clock();
            long first = any.nowMicros();
            long firstSteady = monotonicMicros;
            long last = first;
            for (int i = 0; i < 500; i++) {
                if (random.nextInt(10) == 0) {
                    wallErrorMicros = random.nextLong(HOUR) - HOUR / 2;
                }
                monotonicMicros += random.nextInt(3) == 0 ? random.nextInt(5) : random.nextInt(5_000_000);
                long now = any.nowMicros();
                assertThat(now).isGreaterThanOrEqualTo(last);
                last = now;
                long passed = monotonicMicros - firstSteady;
                assertThat(now - first).isBetween(passed * 9 / 10, passed + passed / 10 + 1);
            }
        });
    }

    @Test
    void readsWallClockAtMostOncePerMillisecond() {
        int[] looks = {0};
        SlewingClock read = new SlewingClock(
                () -> {
                    looks[0]++;
                    return wallMicros();
                },
                () -> TimeUnit.MICROSECONDS.toNanos(monotonicMicros));
        wallErrorMicros = -SECOND / 2;
        int before = looks[0];
        for (int i = 0; i < 10_000; i++) {
            pass(1);
            read.nowMicros();
        }
        assertThat(looks[0] - before).isEqualTo(10);
        // The clock keeps slewing between its readings of the wall clock.
        assertThat(read.differenceMicros()).isBetween(-SECOND / 2 + 900, -SECOND / 2 + 901);
    }

    /** Asserts that the clock advances by {@code microsOfASecond} during each of the next {@code seconds} seconds. */
    private void requirePace(int seconds, long microsOfASecond) {
        for (int second = 0; second < seconds; second++) {
            long before = clock.nowMicros();
            pass(SECOND);
            assertThat(clock.nowMicros() - before).as("in second %d", second).isEqualTo(microsOfASecond);
        }
    }

    private void pass(long micros) {
        monotonicMicros += micros;
    }

    private long wallMicros() {
        return START + monotonicMicros + wallErrorMicros;
    }

    private SlewingClock clock() {
        return new SlewingClock(this::wallMicros, () -> TimeUnit.MICROSECONDS.toNanos(monotonicMicros));
    }
}
