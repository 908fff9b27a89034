package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the detection of vanished peers with a manual clock. A peer counts as vanished if it has not acknowledged data
 * and has been silent for 8 seconds.
 */
class UnacknowledgedDataWatchTest implements UnacknowledgedDataWatch.Peer {
    private long nowMillis;
    private long lastPacketMillis;
    private boolean owes;
    private int vanished;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final UnacknowledgedDataWatch watch =
            new UnacknowledgedDataWatch(channel, this, Duration.ofSeconds(8), () -> vanished++);

    @BeforeEach
    void stopTheClock() {
        channel.freezeTime();
    }

    @Override
    public boolean owesAcknowledgement() {
        return owes;
    }

    @Override
    public long silentMillis() {
        return nowMillis - lastPacketMillis;
    }

    @ParameterizedTest
    @CsvSource({"0", "1", "4999", "5000", "7999", "8000", "9000"})
    void measuresPeerTimeoutFromLastPacketReceivedNotLastPacketSent(long sentAfterMillis) {
        pass(sentAfterMillis);
        send();
        pass(Math.max(0, 7999 - sentAfterMillis));
        assertThat(vanished).isEqualTo(sentAfterMillis >= 8000 ? 1 : 0);
        pass(1);
        assertThat(vanished).isEqualTo(1);
        pass(100_000);
        assertThat(vanished).as("told once").isEqualTo(1);
    }

    @Test
    void doesNotConsiderSilentPeerDeadIfItAcknowledgedAllData() {
        pass(5000);
        send();
        pass(2999);
        acknowledge();
        pass(100_000);
        assertThat(vanished).isZero();
    }

    @Test
    void anyPacketFromPeerRestartsTheAcknowledgementTimeout() {
        pass(5000);
        send();
        pass(2999);
        // The peer sends some packet, such as the reply to a keepalive probe, but does not acknowledge the data.
        lastPacketMillis = nowMillis;
        pass(7999);
        assertThat(vanished).isZero();
        pass(1);
        assertThat(vanished).isEqualTo(1);
    }

    @Test
    void detectsPeerThatDiedWhileConnectionWasIdle() {
        send();
        acknowledge();
        pass(8000);
        assertThat(vanished).isZero();
        lastPacketMillis = nowMillis;
        pass(6000);
        send();
        pass(1999);
        assertThat(vanished).isZero();
        pass(1);
        assertThat(vanished).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "5999, true", "6000, false", "8000, false"})
    void considersPeerAliveAfterShortSilence(long silentMillis, boolean there) {
        pass(silentMillis);
        assertThat(watch.isPeerAlive()).isEqualTo(there);
    }

    @Test
    void doesNotReportClientAsUnreachableAfterConnectionIsClosed() {
        send();
        watch.cancel();
        pass(8000);
        channel.close();
        send();
        pass(8000);
        assertThat(vanished).isZero();
    }

    @Test
    void doesNotMonitorConnectionWhenTcpStatisticsAreUnavailable() {
        assertThat(UnacknowledgedDataWatch.of(channel, Duration.ofSeconds(8), () -> {}))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({"-110, true", "-113, true", "-101, true", "-104, false", "-32, false"})
    void distinguishesPeerTimeoutFromResetAndBrokenPipe(int errno, boolean tooLong) {
        assumeTrue(Epoll.isAvailable(), "the native transport is not available: " + Epoll.unavailabilityCause());
        assertThat(SocketTransport.isPeerTimeout(new Errors.NativeIoException("read", errno)))
                .isEqualTo(tooLong);
        assertThat(SocketTransport.isPeerTimeout(new IOException("reset"))).isFalse();
    }

    private void send() {
        owes = true;
        watch.sent();
        channel.runScheduledPendingTasks();
    }

    private void acknowledge() {
        owes = false;
        lastPacketMillis = nowMillis;
    }

    private void pass(long millis) {
        nowMillis += millis;
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }
}
