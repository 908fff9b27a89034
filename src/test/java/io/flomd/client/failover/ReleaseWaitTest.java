package io.flomd.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.client.transport.Times;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseWaitTest {
    private static final long MILLI = 1_000_000;

    private static ReleaseWait withCloseTimeout(long millis) {
        return new ReleaseWait(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", 1))
                .closeTimeout(Duration.ofMillis(millis))
                .build());
    }

    @ParameterizedTest
    @CsvSource({"100, 100", "1000, 5000", "20000, 20000"})
    void allowsFiveSecondsUnlessCloseTimeoutIsShortenedOrLonger(long closeMillis, long waitMillis) {
        assertThat(withCloseTimeout(closeMillis).untilNanos(0)).isEqualTo(waitMillis * MILLI);
    }

    @Test
    void countsFromFirstSignalButLeavesTheCloseTimeout() {
        ReleaseWait wait = withCloseTimeout(1_000);
        wait.stayForPromise(Times.NEVER);
        wait.onSignal(0);
        wait.onSignal(2_000 * MILLI);

        assertThat(wait.staysForPromise()).isFalse();
        assertThat(wait.untilNanos(3_000 * MILLI)).isEqualTo(5_000 * MILLI);
        assertThat(wait.untilNanos(7_000 * MILLI)).isEqualTo(8_000 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"0, 5000", "30000, 30000"})
    void limitedStayAppliesOnlyToPromiseAndNeverShortensTheWait(long stayMillis, long waitMillis) {
        ReleaseWait wait = withCloseTimeout(1_000);
        wait.onOutcomeStored();
        wait.stayForPromise(stayMillis * MILLI);

        assertThat(wait.promisedUntilNanos(0)).isEqualTo(waitMillis * MILLI);
        assertThat(wait.untilNanos(0)).isEqualTo(5_000 * MILLI);
        assertThat(wait.staysForLease()).isFalse();
    }

    @Test
    void warningNamesTenLocksOnOneLine() {
        assertThat(ReleaseWait.describe(Collections.nCopies(10, "/a\n"))).doesNotContain("more", "\n");
        assertThat(ReleaseWait.describe(Collections.nCopies(11, "/a"))).contains("'/a' and 1 more;");
    }
}
