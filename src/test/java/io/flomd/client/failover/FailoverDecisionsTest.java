package io.flomd.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.FailureKind;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import io.flomd.client.connection.LockAcquirer;
import io.flomd.client.failover.Failover.Round;
import io.flomd.table.model.SessionInfo;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the decisions of {@link Failover} and {@link Patience} with a simulated clock. */
class FailoverDecisionsTest {
    private static final LockRequest REQUEST = LockRequest.of("r");
    private static final long SECOND = 1_000_000_000;
    private final FlomException closed = Internals.unavailable(ReturnCode.RECV_ERROR, "closed", null);
    private final FlomException gone = new ServerUnavailableException("no server", null);
    private final Map<String, FlomException> failures =
            Map.of("gone", gone, "closed", closed, "silent", Refusals.silence("a"), "refused", Refusals.noLeases("a"));

    private final ClientSettings.Builder settings =
            ClientSettings.builder(new ServerAddress.Tcp("x", 1)).reconnectTimeout(Duration.ofSeconds(60));
    private final Failover failover = new Failover(settings.build());
    private final Failover.Search search = failover.searchForCall();

    private Patience patience(long waitMillis) {
        LockRequest request = waitMillis < 0 ? REQUEST : REQUEST.waitingAtMost(Duration.ofMillis(waitMillis));
        return new Patience(Patience.Limits.of(request, settings.build()), request, settings.build(), 0, 0);
    }

    /** Lets every round fail at once, and returns when the call gives up. */
    private static long giveUpNanos(Patience patience, FlomException why, boolean hasOthers, long startNanos) {
        Round round = new Round(why, hasOthers, Failover.MAX_PAUSE_NANOS);
        long now = startNanos;
        for (long pause = patience.onRound(round, now); pause >= 0; pause = patience.onRound(round, now)) {
            now += pause;
        }
        return now;
    }

    @ParameterizedTest
    @CsvSource({
        "-1, gone, false, 60000, NO_SERVER",
        "-1, closed, false, 60000, TURNED_AWAY",
        "-1, silent, true, 60000, SILENT",
        "-1, refused, true, 0, REFUSED",
        "90000, gone, false, 60000, NO_SERVER",
        "4500, gone, false, 4500, NO_SERVER",
        "4500, silent, false, 4500, SILENT",
        "500, silent, false, 500, REFUSED",
        "0, gone, true, 0, NO_SERVER",
        "0, closed, false, 0, TURNED_AWAY",
        "0, closed, true, 5000, TURNED_AWAY",
        "0, silent, false, 5000, SILENT"
    })
    void newRequestWaitsForServer(long wait, String failure, boolean hasOthers, long millis, FailureKind reported) {
        Patience patience = patience(wait);
        long end = giveUpNanos(patience, failures.get(failure), hasOthers, 0);
        assertThat(end).isEqualTo(millis * 1_000_000);
        assertThat(FailureKind.of(patience.failure(end))).isEqualTo(reported);
    }

    /** During a rolling restart, one node turns requests away while the others are slow because the leader changes. */
    @ParameterizedTest
    @CsvSource({"closed, silent", "silent, closed"})
    void shortWaitTimesOutWhenOneNodeIsStoppingAndTheOtherIsSlow(String first, String second) {
        Patience patience = patience(100);
        assertThat(search.onFailure("a", 2, failures.get(first))).isNull();
        Round round = search.onFailure("b", 2, failures.get(second));

        assertThat(patience.onRound(round, SECOND)).isNegative();
        assertThat(patience.failure(SECOND))
                .isInstanceOfSatisfying(
                        LockNotAcquiredException.class,
                        e -> assertThat(e.reason()).isEqualTo(LockNotAcquiredException.Reason.TIMEOUT));
    }

    @ParameterizedTest
    @CsvSource({"closed, silent, silent", "closed, gone, closed", "silent, gone, silent", "refused, silent, refused"})
    void roundThatCannotConnectToTheNextNodeReportsTheMostTellingFailure(String first, String next, String reported) {
        assertThat(search.onFailure("a", 2, failures.get(first))).isNull();
        assertThat(search.onUnreachable(failures.get(next)).failure()).isSameAs(failures.get(reported));
    }

    @Test
    void attemptThatBeganBeforeTheServerReturnedNeitherBeginsAnOutageNorEndsACall() {
        failover.onShutdown(() -> false);
        search.nextAttempt(SECOND, true);
        failover.searchForLease().onUnreachable(gone);
        failover.searchForLease().onAnswer("a");

        assertThat(patience(-1).onRound(search.onUnreachable(gone), SECOND)).isPositive();
        assertThat(failover.outage()).isNull();

        search.nextAttempt(SECOND, true);
        assertThat(patience(-1).onRound(search.onUnreachable(gone), SECOND)).isNegative();
        assertThat(failover.outage()).isSameAs(gone);
    }

    @Test
    void pausesDoubleUpToTheirMaximum() {
        assertThat(Failover.pauseNanos(1)).isPositive().isEqualTo(2 * Failover.pauseNanos(0));
        assertThat(Failover.pauseNanos(Integer.MAX_VALUE)).isEqualTo(Failover.MAX_PAUSE_NANOS);
    }

    @Test
    void answerTimeoutOfRequestThatDoesNotWaitCountsFromTheCall() {
        LockRequest request = REQUEST.notWaiting();
        Patience late =
                new Patience(Patience.Limits.of(request, settings.build()), request, settings.build(), 0, 2 * SECOND);
        assertThat(late.endNanos()).isEqualTo(5 * SECOND);
    }

    @Test
    void shortAnswerTimeoutLimitsWaitForServer() {
        settings.answerTimeout(Duration.ofSeconds(2));
        assertThat(giveUpNanos(patience(-1), gone, false, 0)).isEqualTo(2 * SECOND);
    }

    @ParameterizedTest
    @CsvSource({"1, -1, 30000", "3, -1, 3000", "1, 0, 5000", "2, 0, 2500", "3, 900, 300", "3, 749, 250", "1, 10, 250"})
    void dividesRequestTimeoutAmongServers(int addresses, long wait, long millis) {
        assertThat(search.answerNanos(addresses, patience(wait).endNanos())).isEqualTo(millis * 1_000_000);
    }

    @Test
    void waitsTwiceAsLongAfterAllServersWereSilent() {
        assertThat(search.onFailure("a", 2, Refusals.silence("a"))).isNull();
        assertThat(search.nextAttempt(SECOND, true).skipped()).containsExactly("a");
        assertThat(search.onFailure("b", 2, Refusals.silence("b"))).isNotNull();
        assertThat(search.nextAttempt(SECOND, true).skipped()).isEmpty();
        assertThat(search.answerNanos(2, 60 * SECOND)).isEqualTo(6 * SECOND);
    }

    @Test
    void hugeTimeoutsDoNotOverflow() {
        Duration endless = Duration.ofSeconds(Long.MAX_VALUE);
        settings.answerTimeout(endless).nodeTimeout(endless).reconnectTimeout(endless);
        Failover.Search patient = new Failover(settings.build()).searchForCall();
        for (int round = 0; round < 70; round++) {
            assertThat(patient.answerNanos(2, patience(-1).endNanos())).isGreaterThan(1_000_000 * SECOND);
            assertThat(patient.onFailure("a", 1, Refusals.silence("a")).pauseNanos())
                    .isBetween(Failover.FIRST_PAUSE_NANOS, Failover.MAX_PAUSE_NANOS);
        }
    }

    @Test
    void requestTimeoutAppliesWhileReconnecting() {
        Patience patience = patience(5_000);
        patience.onQueued(0);
        patience.onQueueLost(closed, SECOND);
        assertThat(giveUpNanos(patience, gone, false, SECOND)).isEqualTo(5 * SECOND);
        assertThat(patience.failure(5 * SECOND))
                .isInstanceOfSatisfying(
                        LockNotAcquiredException.class,
                        e -> assertThat(e.isConflict()).isFalse());
    }

    @ParameterizedTest
    @CsvSource({"0, 110", "1, 60"})
    void restartsReconnectTimeoutUnlessServerIsInCrashLoop(long missingNanos, long seconds) {
        Patience patience = patience(-1);
        patience.onQueued(0);
        patience.onQueueLost(closed, 0);
        patience.onQueued(50 * SECOND - Patience.MIN_QUEUED_NANOS + missingNanos);
        patience.onQueueLost(closed, 50 * SECOND);
        assertThat(giveUpNanos(patience, gone, false, 50 * SECOND)).isEqualTo(seconds * SECOND);
    }

    @Test
    void forgetsOldestOfTooManySilentServers() {
        for (int i = 0; i <= Failover.MAX_SILENT_SERVERS; i++) {
            search.onFailure("s" + i, 1, Refusals.silence("s" + i));
        }
        assertThat(search.nextAttempt(SECOND, true).lastResort())
                .hasSize(Failover.MAX_SILENT_SERVERS)
                .doesNotContain("s0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void recognizesOwnLockByProcessAndReason(int length) {
        String reason = "new disks ".repeat(length);
        LockRequest request = REQUEST.withReason(reason);
        SessionInfo own =
                new SessionInfo("tcp", "", null, null, settings.build().process(), 0);
        SessionInfo other = own.identifiedAs(null, "anna@web1 backup.sh[4711]");
        assertThat(isOwn(own.withReason(reason), request.notWaiting())).isTrue();
        assertThat(isOwn(own.withReason(reason), request)).isFalse();
        assertThat(isOwn(other.withReason(reason), request.notWaiting())).isFalse();
    }

    private boolean isOwn(SessionInfo holder, LockRequest request) {
        return LockAcquirer.namesRequestAsHolder(
                new LockNotAcquiredException(Reason.BUSY, "r", "busy", holder.displayName()),
                request,
                settings.build());
    }
}
