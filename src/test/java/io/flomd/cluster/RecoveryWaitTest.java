package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class RecoveryWaitTest {
    private static final long SECOND = 1_000_000;

    private final AtomicReference<Duration> sinceRecovery = new AtomicReference<>();
    private final RecoveryWait wait = new RecoveryWait(sinceRecovery::get, Duration.ofMinutes(5));

    @Test
    void doesNotWaitWithoutRecovery() {
        assertThat(wait.reason(SECOND)).isNull();
    }

    @Test
    void doesNotWaitLongAfterRecovery() {
        sinceRecovery.set(Duration.ofDays(400));
        assertThat(wait.reason(SECOND)).isNull();
    }

    @Test
    void waitsForRestOfGraceTimeAlthoughWallClockJumps() {
        sinceRecovery.set(Duration.ofSeconds(100));
        assertThat(wait.reason(SECOND)).contains("flom.cluster.restart-grace");
        sinceRecovery.set(Duration.ofHours(1));
        assertThat(wait.reason(201 * SECOND - 1)).contains(" 1 more seconds");
        assertThat(wait.reason(201 * SECOND)).isNull();
    }
}
