package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.cluster.ClusterSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionClockTest {
    /** The monotonic clock overflows during each test. */
    private static final long START = Long.MAX_VALUE - 1_000;

    private final SessionClock clock = new SessionClock(START);

    private static long at(long millis) {
        return START + millis * 1_000_000;
    }

    /** Checks the clock periodically from this time on, and returns when it reports the expiry. */
    private long expiryFrom(long millis) {
        long now = millis;
        while (!clock.checkExpired(at(now))) {
            now += 100;
        }
        return now;
    }

    @ParameterizedTest
    @CsvSource({
        "120000, 24000, 29000",
        "30000, 24000, 29000",
        "8000, 6400, 7200",
        "2000, 1600, 1800",
        "0, 24000, 29000",
        "-1, 24000, 29000",
        "9223372036854775807, 24000, 29000"
    })
    void givesUpAndStopsBeforeTheServerTimeout(long announced, long lost, long stopped) {
        clock.onServerTimeout(announced);
        assertThat(expiryFrom(0)).isEqualTo(lost);
        assertThat(clock.trust.stopByNanos()).isEqualTo(at(stopped));
    }

    @Test
    void countsFromTheSendingOfAHeartbeatThatWasAnsweredLate() {
        for (long now = 0; now < 23_000; now += 100) {
            assertThat(clock.checkExpired(at(now))).isFalse();
            assertThat(clock.isHeartbeatDue(at(now))).isEqualTo(now >= 10_000);
        }
        clock.trust.onConfirmed(at(10_000));
        assertThat(expiryFrom(23_000)).isEqualTo(34_000);
    }

    @Test
    void keepsTheSessionWhenTheServerAnswersAfterASuspension() {
        assertThat(clock.checkExpired(at(600_000))).isFalse();
        clock.trust.onConfirmed(at(600_000));
        assertThat(expiryFrom(600_000)).isEqualTo(624_000);
    }

    @Test
    void leavesNoTimeToStopWhenTheServerIsSilentAfterASuspension() {
        assertThat(expiryFrom(600_000)).isEqualTo(610_000);
        assertThat(clock.trust.stopByNanos()).isEqualTo(at(29_000));
    }

    @Test
    void doesNotTrustTheSessionAfterASuspensionUntilTheServerAnswers() {
        assertThat(clock.isTrusted(at(23_999))).isTrue();
        assertThat(clock.isTrusted(at(24_000))).isFalse();
        clock.trust.onConfirmed(at(24_000));
        assertThat(clock.isTrusted(at(24_001))).isTrue();
    }

    @Test
    void endsBeforeAClusterReleasesTheLocksOfALostNode() {
        assertThat(clock.endNanos() - START).isLessThan(ClusterSettings.LOSS_GRACE.toNanos());
    }

    @ParameterizedTest
    @CsvSource({"1, 8100", "15, 9500", "16, 61600", "20, 62000"})
    void shortHeartbeatIntervalDetectsSilenceBeforeTheSessionTimeout(int seconds, long answerMillis) {
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1))
                .answerTimeout(Duration.ofMinutes(1))
                .heartbeat(Duration.ofSeconds(seconds))
                .build();
        assertThat(Duration.ofNanos(Heartbeat.answerNanos(settings))).hasMillis(answerMillis);
    }
}
