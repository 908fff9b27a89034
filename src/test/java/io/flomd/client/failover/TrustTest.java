package io.flomd.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustTest {
    private static final long SECOND = 1_000_000_000;

    /** The monotonic clock overflows during each test. */
    private static final long START = Long.MAX_VALUE - 1_000;

    private final Trust trust = new Trust(SessionTimeout.ofMillis(30_000), START);

    private static long at(long seconds) {
        return START + seconds * SECOND;
    }

    @ParameterizedTest
    @CsvSource({"0, 10, 270, 285", "100, 10, 170, 185", "265, 10, 12, 20", "3600, 10, 12, 13", "3600, 269, 270, 272"})
    void sleepShortensPromiseButLeavesTimeToAskAndToStop(long slept, long wake, long lost, long stopped) {
        trust.onPromise(300_000);
        trust.onSleep(slept * SECOND, at(wake));

        assertThat(trust.untilNanos()).isEqualTo(at(lost));
        assertThat(trust.stopByNanos()).isEqualTo(at(stopped));
    }

    @Test
    void sleepCountsAgainstPromiseOfWhichTheClientHearsAfterwards() {
        trust.onSleep(3_600 * SECOND, at(1));
        assertThat(trust.untilNanos()).isEqualTo(at(24));

        trust.onPromise(300_000);
        assertThat(trust.promisedNanos(at(1))).isZero();
        assertThat(trust.untilNanos()).isEqualTo(at(3));
    }
}
