package io.flomd.raft;

import static io.flomd.raft.LeaderProgress.SAMPLE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cluster.ReplicatedStateMachine.Pulse;
import io.flomd.raft.LeaderProgress.Cause;
import io.flomd.raft.LeaderProgress.Sample;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderProgressTest {
    private static final String STAYS = "stays";

    private static Sample sample(long last, long flushed, long applied, long replicated, long pulses) {
        return new Sample(last, flushed, applied, replicated, new Pulse(pulses, 10_000_000));
    }

    /** Samples a leader for ten minutes. The function receives the time in milliseconds. */
    private static String verdict(LongFunction<Sample> leader) {
        LeaderProgress progress = new LeaderProgress();
        for (long millis = 0; millis < 600_000; millis += SAMPLE_MILLIS) {
            Cause cause = progress.check(leader.apply(millis));
            if (cause != null) {
                return cause + " after " + millis;
            }
        }
        return STAYS;
    }

    @Test
    void resignsWhenOnlyItsOwnDiskHangs() {
        assertThat(verdict(now -> sample(8, 7, 7, 8, now))).isEqualTo("DISK after 2000");
    }

    @Test
    void resignsWhenItsTableHangs() {
        assertThat(verdict(now -> sample(8, 8, 7, 8, 0))).isEqualTo("TABLE after 2000");
    }

    @Test
    void resignsWhenItServesOnlyItsOwnClients() {
        assertThat(verdict(now -> sample(now, now, now, now, 0))).isEqualTo("HEARTBEATS after 3000");
    }

    @Test
    void resignsLaterWhenItsSuccessorsAreSlow() {
        assertThat(verdict(now -> sample(now + 3_000, 0, 0, now, 0))).isEqualTo("DISK after 8000");
    }

    @Test
    void staysWhenClusterIsIdle() {
        assertThat(verdict(now -> sample(7, 7, 7, 7, now))).isEqualTo(STAYS);
    }

    @Test
    void staysWhenAllDisksHang() {
        assertThat(verdict(now -> sample(8 + now, 7, 7, 7, 0))).isEqualTo(STAYS);
    }

    @Test
    void staysWhileItCatchesUp() {
        assertThat(verdict(now -> sample(1_000_000, 1_000_000, now, 1_000_000, now)))
                .isEqualTo(STAYS);
    }

    /** One entry arrives per millisecond, and each write stores the entries that had arrived when it began. */
    @ParameterizedTest
    @ValueSource(longs = {100, 1_000, 3_000, 9_000})
    void staysWhenAllDisksAreEquallySlow(long writeMillis) {
        for (int tenths = 0; tenths < 10; tenths++) {
            long offset = writeMillis * tenths / 10;
            assertThat(verdict(now -> {
                        long flushed = Math.max(-1, now - now % writeMillis - writeMillis);
                        long replicated = Math.max(-1, now - (now + offset) % writeMillis - writeMillis);
                        long applied = Math.min(flushed, replicated);
                        return sample(now, flushed, applied, replicated, applied);
                    }))
                    .isEqualTo(STAYS);
        }
    }
}
