package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.transport.Times;
import io.flomd.table.model.SessionInfo;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the timeouts and retry decisions of {@link RequestFailover} with a simulated clock. */
class RequestFailoverTest {
    private static final LockRequest REQUEST = LockRequest.of("r");
    private static final long BEGIN = 1_000;
    private static final Call CALL = new Call(BEGIN, true, null, null);
    private static final FlomException ENDED = new FlomException(ReturnCode.RECV_ERROR, "a ended");
    private static final FlomException GONE = new ServerUnavailableException("no server", null);

    private static final ClientSettings SETTINGS = ClientSettings.builder(new ServerAddress.Tcp("x", 1))
            .answerTimeout(Duration.ofSeconds(20))
            .nodeTimeout(Duration.ofSeconds(3))
            .tryTimeout(Duration.ofSeconds(6))
            .reconnectTimeout(Duration.ofSeconds(60))
            .build();

    private static long seconds(long number) {
        return Duration.ofSeconds(number).toNanos();
    }

    private static RequestFailover sent(LockRequest request) {
        RequestFailover failover = new RequestFailover(request, SETTINGS, CALL);
        failover.onSending(BEGIN);
        return failover;
    }

    @ParameterizedTest
    @CsvSource({
        // number of addresses, timeout of the request, expected timeout for the first server
        "1, -1, 20000",
        "3, -1, 3000",
        "1, 0, 6000",
        "3, 0, 2000",
        "1, 1000, 1000",
        "3, 900, 300",
        "3, 750, 250",
        "3, 749, 250",
        "1, 10, 250",
        "3, 9000, 3000",
        "3, 9003, 3000",
        "1, 30000, 20000"
    })
    void dividesRequestTimeoutAmongServers(int addressCount, long limitMillis, long expectedMillis) {
        LockRequest request =
                limitMillis < 0 ? REQUEST.waitingForever() : REQUEST.waitingAtMost(Duration.ofMillis(limitMillis));
        assertThat(sent(request).answerLimitNanos(addressCount, BEGIN))
                .isEqualTo(Duration.ofMillis(expectedMillis).toNanos());
    }

    @Test
    void waitsTwiceAsLongForAnswerAfterAllServersHaveTimedOut() {
        RequestFailover failover = sent(REQUEST);
        failover.onNoAnswer("a", 2, BEGIN + seconds(3));
        assertThat(failover.skipped()).containsExactly("a");
        assertThat(failover.answerLimitNanos(2, BEGIN + seconds(3))).isEqualTo(seconds(3));
        failover.onNoAnswer("b", 2, BEGIN + seconds(6));
        assertThat(failover.skipped()).isEmpty();
        assertThat(failover.answerLimitNanos(2, BEGIN + seconds(6))).isEqualTo(seconds(6));
    }

    @Test
    void failsWhenServerDoesNotAnswerInTime() {
        RequestFailover failover = sent(REQUEST.notWaiting());
        failover.onNoAnswer("a", 1, BEGIN + seconds(6) - 1);
        assertThatThrownBy(() -> failover.onNoAnswer("a", 1, BEGIN + seconds(6)))
                .isInstanceOfSatisfying(
                        FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.NETWORK_TIMEOUT))
                .hasMessageContaining("server a did not answer within 6000 ms");
    }

    @Test
    void timeSpentConnectingCountsTowardAnswerTimeout() {
        RequestFailover failover = new RequestFailover(REQUEST.notWaiting(), SETTINGS, CALL);
        assertThat(failover.connectDeadlineNanos(BEGIN)).isEqualTo(BEGIN + seconds(6));
        long connected = BEGIN + seconds(4);
        failover.onSending(connected);
        assertThat(failover.answerLimitNanos(1, connected)).isEqualTo(seconds(2));
        assertThatThrownBy(() ->
                        new RequestFailover(REQUEST.notWaiting(), SETTINGS, CALL).onNoServer(null, BEGIN + seconds(6)))
                .isExactlyInstanceOf(FlomException.class)
                .hasMessageContaining("not connected to a server within 6000 ms");
    }

    @Test
    void givesEachServerAnEqualShareOfTimeoutWhenTimeoutIsShort() {
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("x", 1))
                .answerTimeout(Duration.ofSeconds(2))
                .build();
        RequestFailover failover = new RequestFailover(REQUEST.waitingAtMost(Duration.ofSeconds(15)), settings, CALL);
        failover.onSending(BEGIN);
        assertThat(failover.answerLimitNanos(2, BEGIN)).isEqualTo(seconds(1));
        failover.onNoAnswer("a", 2, BEGIN + seconds(1));
        assertThat(failover.answerLimitNanos(2, BEGIN + seconds(1))).isEqualTo(seconds(1));
        assertThat(failover.connectDeadlineNanos(BEGIN + seconds(1))).isEqualTo(BEGIN + seconds(2));
    }

    @Test
    void retriesForLimitedTimeAfterConnectionLoss() {
        RequestFailover failover = sent(REQUEST);
        failover.onEnqueued(BEGIN);
        failover.onQueueLost("a", ENDED, BEGIN);
        assertThat(failover.skipped()).isEqualTo(Set.of("a"));
        assertThat(failover.connectDeadlineNanos(BEGIN)).isEqualTo(BEGIN + seconds(60));
        assertThat(failover.onNoServer(GONE, BEGIN + seconds(60) - 1)).isEqualTo(Times.nanos(RetryPolicy.FIRST_PAUSE));
        assertThat(failover.skipped()).isEmpty();
        assertThatThrownBy(() -> failover.onNoServer(GONE, BEGIN + seconds(60)))
                .isSameAs(ENDED)
                .hasSuppressedException(GONE);
    }

    @Test
    void requestTimeoutAppliesWhileReconnecting() {
        RequestFailover failover = sent(REQUEST.waitingAtMost(Duration.ofSeconds(5)));
        failover.onEnqueued(BEGIN);
        failover.onQueueLost("a", ENDED, BEGIN + seconds(1));
        failover.onNoServer(GONE, BEGIN + seconds(5) - 1);
        assertThatThrownBy(() -> failover.onNoServer(GONE, BEGIN + seconds(5)))
                .isInstanceOfSatisfying(
                        LockNotAcquiredException.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.TIMEOUT));
    }

    @Test
    void resetsReconnectTimeoutOnceConnectionIsStable() {
        RequestFailover failover = sent(REQUEST);
        long now = BEGIN;
        for (int restart = 0; restart < 3; restart++) {
            failover.onSending(now);
            failover.onEnqueued(now);
            now += Times.nanos(RequestFailover.MIN_QUEUED_TIME);
            failover.onQueueLost("a", ENDED, now);
            now += seconds(60) - 1;
            failover.onNoServer(GONE, now);
        }
    }

    @Test
    void givesUpOnServerInCrashLoop() {
        RequestFailover failover = sent(REQUEST);
        failover.onEnqueued(BEGIN);
        failover.onQueueLost("a", ENDED, BEGIN);
        long late = BEGIN + seconds(60);
        failover.onEnqueued(late - Times.nanos(RequestFailover.MIN_QUEUED_TIME) + 1);
        failover.onQueueLost("a", ENDED, late);
        assertThatThrownBy(() -> failover.onNoServer(GONE, late)).isSameAs(ENDED);
    }

    @Test
    void increasesRetryDelayUpToMaximum() {
        RequestFailover failover = sent(REQUEST);
        failover.onEnqueued(BEGIN);
        failover.onQueueLost("a", ENDED, BEGIN);
        long last = 0;
        for (int i = 0; i < 10; i++) {
            long pause = failover.onNoServer(GONE, BEGIN);
            assertThat(pause).isGreaterThanOrEqualTo(last);
            last = pause;
        }
        assertThat(last).isEqualTo(Times.nanos(RetryPolicy.MAX_PAUSE));
    }

    @Test
    void newRequestFailsImmediatelyWhenNoServerIsReachable() {
        assertThatThrownBy(() -> new RequestFailover(REQUEST, SETTINGS, CALL).onNoServer(GONE, BEGIN))
                .isSameAs(GONE);
        RequestFailover turnedAway = sent(REQUEST);
        turnedAway.onRejected("a", 1, ENDED, BEGIN);
        assertThatThrownBy(() -> turnedAway.onNoServer(GONE, BEGIN)).isSameAs(ENDED);
    }

    @Test
    void retriesUntilTimeoutWhileClusterIsNotReady() {
        RequestFailover failover = sent(REQUEST);
        failover.onRejected("a", 3, ENDED, BEGIN);
        failover.onNoServer(GONE, BEGIN + seconds(20) - 1);
        assertThatThrownBy(() -> failover.onNoServer(GONE, BEGIN + seconds(20))).isSameAs(ENDED);
    }

    private static LockNotAcquiredException busy(Reason reason, String holder) {
        return new LockNotAcquiredException(
                reason, ReturnCode.LOCK_BUSY, REQUEST.resource(), "busy", holder, Refusals.Scope.REQUEST);
    }

    @Test
    void recognizesOwnLockOnRetryEvenIfRequestIncludesReasonText() {
        for (String reason : List.of("hotfix", "new disks ".repeat(20))) {
            RequestFailover failover = sent(REQUEST.withReason(reason).notWaiting());
            failover.onNoAnswer("a", 3, BEGIN);
            SessionInfo own = new SessionInfo("tcp", "", null, null, SETTINGS.process(), 0);
            assertThat(failover.isBlockedByOwnGrant(
                            busy(Reason.BUSY, own.withReason(reason).displayName())))
                    .isTrue();
            SessionInfo other = own.identifiedAs(null, "anna@web1 backup.sh[4711]");
            assertThat(failover.isBlockedByOwnGrant(
                            busy(Reason.BUSY, other.withReason(reason).displayName())))
                    .isFalse();
        }
    }

    @Test
    void retriesBusyLockWhenUnansweredEarlierAttemptMayHaveAcquiredIt() {
        LockNotAcquiredException own = busy(Reason.BUSY, SETTINGS.process());
        RequestFailover failover = sent(REQUEST.notWaiting());
        assertThat(failover.isBlockedByOwnGrant(own)).isFalse();
        failover.onNoAnswer("a", 3, BEGIN);
        assertThat(failover.isBlockedByOwnGrant(own)).isTrue();
        assertThat(failover.pauseForOwnGrant(BEGIN + seconds(6) - 1)).isPositive();
        assertThatThrownBy(() -> failover.pauseForOwnGrant(BEGIN + seconds(6)))
                .isExactlyInstanceOf(FlomException.class)
                .hasMessageContaining("not released within 6000 ms");
        assertThat(failover.isBlockedByOwnGrant(busy(Reason.BUSY, "anna@web1 backup.sh[4711]")))
                .isFalse();
        assertThat(failover.isBlockedByOwnGrant(busy(Reason.BUSY, null))).isFalse();
        assertThat(failover.isBlockedByOwnGrant(busy(Reason.CANNOT_WAIT, SETTINGS.process())))
                .isFalse();
        RequestFailover waiting = sent(REQUEST);
        waiting.onNoAnswer("a", 3, BEGIN);
        assertThat(waiting.isBlockedByOwnGrant(own)).isFalse();
    }

    @Test
    void hugeAnswerTimeoutDoesNotOverflowWhenDoubledForRetries() {
        Duration endless = Duration.ofSeconds(Long.MAX_VALUE);
        RequestFailover failover = new RequestFailover(
                REQUEST,
                ClientSettings.builder(new ServerAddress.Tcp("x", 1))
                        .answerTimeout(endless)
                        .nodeTimeout(endless)
                        .build(),
                CALL);
        failover.onSending(BEGIN);
        for (int round = 0; round < 12; round++) {
            assertThat(failover.answerLimitNanos(2, BEGIN)).isGreaterThan(seconds(1_000_000));
            failover.onNoAnswer("a", 2, BEGIN);
            failover.onNoAnswer("b", 2, BEGIN);
        }
    }
}
