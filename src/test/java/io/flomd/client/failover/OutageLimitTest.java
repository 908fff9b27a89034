package io.flomd.client.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.client.ClientSettings;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.ServerUnavailableException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutageLimitTest {
    private static final long SECOND = 1_000_000_000;

    private final ClientSettings settings = ClientSettings.builder(ServerAddress.tcp("127.0.0.1", 1))
            .maxOutageWaiters(3)
            .build();
    private final Failover failover = new Failover(settings);
    private OutageLimit limit = new OutageLimit(settings);
    private long now;

    private static LockRequest request(int seconds) {
        return LockRequest.ofText("/a").waitingAtMost(Duration.ofSeconds(seconds));
    }

    private void failFor(int seconds) {
        for (int second = 0; second <= seconds; second++) {
            now += second == 0 ? 0 : SECOND;
            failover.searchForCall().onUnreachable(new ServerUnavailableException("refused", null));
            limit.update(failover, now);
        }
    }

    /** Begins calls, and returns for each whether it waits (W), tries once (1) or fails (F). */
    private String enter(int calls, int waitSeconds) {
        StringBuilder decisions = new StringBuilder();
        for (int i = 0; i < calls; i++) {
            try {
                Call admitted = limit.enter(request(waitSeconds), new Call(now, true, null, null, null));
                decisions.append(admitted.serverWait() == null ? 'W' : '1');
            } catch (ServerUnavailableException e) {
                assertThat(e).hasMessageContainingAll("/a", "maxOutageWaiters", "refused");
                decisions.append('F');
            }
        }
        return decisions.toString();
    }

    @ParameterizedTest
    @CsvSource({"9, 10, WWWW", "10, 10, WWWF", "60, 30, WWWF", "60, 31, WWWW", "2, 1, WWWW", "5, 0, WWWF"})
    void limitsShortCallsOnceTheOutageIsOlderThanTheirWait(int age, int wait, String expected) {
        failFor(age);
        assertThat(enter(4, wait)).isEqualTo(expected);
        assertThat(limit.rejectedCount()).isEqualTo(expected.endsWith("F") ? 1 : 0);
    }

    @Test
    void turnsNoCallAwayByDefault() {
        limit = new OutageLimit(ClientSettings.of(settings.server()));
        failFor(60);
        assertThat(enter(1_000, 10)).isEqualTo("W".repeat(1_000));
    }

    @Test
    void advisesALimitOnlyIfNoneIsSetAndMoreThanThreeShortCallsWait() {
        Call call = new Call(0, true, null, null, null);
        ServerUnavailableException outage = new ServerUnavailableException("refused", null);
        enter(4, 10);
        assertThat(limit.advice(request(10), call, outage)).isNull();

        limit = new OutageLimit(ClientSettings.of(settings.server()));
        enter(3, 10);
        assertThat(limit.advice(request(10), call, outage)).isNull();
        enter(1, 10);
        assertThat(limit.advice(request(10), call, outage)).contains("4 calls", "maxOutageWaiters");
        assertThat(limit.advice(request(300), call, outage)).isNull();
        assertThat(limit.advice(request(10), call, Refusals.timeout(request(10), "held")))
                .isNull();
    }

    @Test
    void countsEarlierShortCallsUntilTheyEnd() {
        enter(3, 30);
        enter(20, 300);
        failFor(10);
        assertThat(enter(1, 10)).isEqualTo("F");
        limit.leave(request(30), new Call(0, true, null, null, null), null, now);
        assertThat(enter(2, 10)).isEqualTo("WF");
    }

    @ParameterizedTest
    @CsvSource({"9, false", "10, true"})
    void shutdownGivesUpOnlyOnALongOutage(int age, boolean givesUp) {
        failFor(age);
        assertThat(limit.isTooOldForShutdown(now)).isEqualTo(givesUp);
    }

    @Test
    void anyAnswerEndsTheOutage() {
        failFor(60);
        failover.searchForCall().onAnswer("server");
        limit.update(failover, now);
        failFor(0);
        assertThat(enter(4, 10)).isEqualTo("WWWW");
    }

    @Test
    void surplusCallsTryOnceIfNobodyHasJustTried() {
        failFor(60);
        now += 2 * SECOND;
        assertThat(enter(5, 10)).isEqualTo("WWW11");
    }

    @Test
    void earlierFailureDoesNotAgeANewOutage() {
        failFor(60);
        now += OutageLimit.MAX_GAP_NANOS + 1;
        failFor(1);
        assertThat(enter(4, 10)).isEqualTo("WWWW");
    }
}
