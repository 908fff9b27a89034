package io.flomd.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.flomd.engine.SlewingClock;
import io.flomd.table.model.LockLimits;
import io.flomd.table.timestamp.TableZone;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests how long a node may serve clients without hearing from the cluster, and which lease settings are rejected. */
class MembershipLeaseTest {
    private static final long LEASE = 5_000;

    private long monotonicMicros = 1_000;
    /** How far the wall clock has jumped, because the host was suspended or the clock was set. */
    private long jumpMicros;

    private final MembershipLease lease = new MembershipLease(
            new SlewingClock(() -> monotonicMicros + jumpMicros, () -> monotonicMicros * 1_000), () -> false);

    @Test
    void nodeTreatsItsLeaseAsExpiredAfter80PercentOfLeaseTime() {
        assertThat(lease.isExpired()).isTrue();
        long sent = lease.beginHeartbeat(LEASE);
        monotonicMicros += 3_999;
        lease.onConfirmed(sent, LEASE);
        assertThat(lease.isExpired()).isFalse();
        assertThat(lease.isConfirmed()).isTrue();
        assertThat(lease.remainingMicros()).isEqualTo(1);
        monotonicMicros++;
        assertThat(lease.isExpired()).isTrue();
        assertThat(lease.isConfirmed()).isFalse();
        monotonicMicros++;
        assertThat(lease.remainingMicros()).isZero();
    }

    @Test
    void ignoresConfirmationOfHeartbeatSentBeforeLeaseWasPaused() {
        lease.onConfirmed(lease.beginHeartbeat(LEASE), LEASE);
        monotonicMicros++;
        long beforePause = lease.beginHeartbeat(LEASE);
        lease.pause(LEASE);
        lease.onConfirmed(beforePause, LEASE);
        assertThat(lease.isConfirmed()).isFalse();
        assertThat(lease.isExpired()).isFalse();

        monotonicMicros++;
        lease.onConfirmed(lease.beginHeartbeat(LEASE), LEASE);
        assertThat(lease.isConfirmed()).isTrue();
        assertThat(lease.isPaused()).isFalse();
    }

    @Test
    void nodeMembershipLeaseStillExpiresWhileItIsPaused() {
        lease.pause(LEASE);
        monotonicMicros += 3_999;
        assertThat(lease.isPaused()).isTrue();
        monotonicMicros++;
        assertThat(lease.isPaused()).isFalse();
        assertThat(lease.isExpired()).isTrue();
    }

    @Test
    void doesNotShortenMembershipLeaseWhenHeartbeatRepliesArriveOutOfOrder() {
        long first = lease.beginHeartbeat(LEASE);
        monotonicMicros += 500;
        lease.onConfirmed(lease.beginHeartbeat(LEASE), LEASE);
        lease.onConfirmed(first, LEASE);
        assertThat(lease.remainingMicros()).isEqualTo(4_000);
        lease.reset();
        assertThat(lease.isExpired()).isTrue();
    }

    @Test
    void requiresFreshHeartbeatAfterSystemSleep() {
        for (long jump : new long[] {-LEASE, LEASE, 1_000 * LEASE}) {
            long before = lease.beginHeartbeat(LEASE);
            lease.onConfirmed(before, LEASE);
            monotonicMicros++;
            long onItsWay = lease.beginHeartbeat(LEASE);
            jumpMicros += jump;
            lease.onConfirmed(onItsWay, LEASE);
            assertThat(lease.isConfirmed()).isFalse();
            assertThat(lease.isExpired()).isFalse();
            monotonicMicros++;
            lease.onConfirmed(lease.beginHeartbeat(LEASE), LEASE);
            assertThat(lease.isConfirmed()).isTrue();
            monotonicMicros++;
        }
    }

    @Test
    void toleratesClockJumpOfTwoPercentOfLeaseTime() {
        lease.onConfirmed(lease.beginHeartbeat(LEASE), LEASE);
        jumpMicros = LEASE / 50;
        assertThat(lease.isConfirmed()).isTrue();
        jumpMicros++;
        assertThat(lease.isConfirmed()).isFalse();
    }

    @Test
    void rejectsLeaseTimeThatIsTooShort() {
        settings("a", Duration.ofMillis(5_000), Duration.ofMillis(500)).checkElectionTimeout(Duration.ofMillis(1_250));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings("a", Duration.ofMillis(4_999), Duration.ofMillis(500)))
                .withMessageContaining("4999 ms is shorter than 10 renewals of 500 ms");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings("a", Duration.ofMillis(5_000), Duration.ofMillis(500))
                        .checkElectionTimeout(Duration.ofMillis(1_251)))
                .withMessageContaining("5000 ms is shorter than 4 election timeouts of 1251 ms");
    }

    @Test
    void rejectsNodeNameLongerThan63Characters() {
        settings("n".repeat(63), Duration.ofMillis(5_000), Duration.ofMillis(500));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> settings("n".repeat(64), Duration.ofMillis(5_000), Duration.ofMillis(500)))
                .withMessageContaining("not 64");
    }

    private static ClusterSettings settings(String node, Duration lease, Duration renewInterval) {
        return SingleNode.settings(node, lease, renewInterval, LockLimits.INITIAL, TableZone.UTC, false);
    }
}
