package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TokenGuessLimiterTest {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final AtomicLong nanos = new AtomicLong();
    private final TokenGuessLimiter guesses = new TokenGuessLimiter(2, PAUSE, nanos::get);
    private final InetAddress one = address("2001:db8::1");
    private final InetAddress neighbour = address("2001:db8::2");

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (java.net.UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    private Duration pause(InetAddress address) {
        Duration pause = guesses.beginPause(address);
        guesses.endPause(address);
        return pause;
    }

    @Test
    void throttlesSubnetAfterSeveralWrongTokensFromItsAddresses() {
        assertThat(guesses.recordFailure(one, "a")).isFalse();
        assertThat(pause(neighbour)).isZero();
        assertThat(guesses.recordFailure(neighbour, "b")).isFalse();
        assertThat(pause(one)).isEqualTo(PAUSE);
        assertThat(guesses.recordFailure(one, "c")).isTrue();
        assertThat(pause(address("192.0.2.1"))).isZero();
        nanos.set(TokenGuessLimiter.PERIOD.toNanos() - 1);
        assertThat(pause(one)).isEqualTo(PAUSE);
        nanos.incrementAndGet();
        assertThat(pause(one)).isZero();
        assertThat(guesses.recordFailure(one, "c")).isFalse();
    }

    @Test
    void countsRepeatedWrongTokenOnlyOnce() {
        for (int i = 0; i < 10; i++) {
            assertThat(guesses.recordFailure(one, "replaced")).isFalse();
        }
        assertThat(pause(one)).isZero();
        guesses.recordFailure(one, "b");
        assertThat(guesses.recordFailure(one, "replaced")).isFalse();
        assertThat(pause(one)).isEqualTo(PAUSE);
    }

    @Test
    void increasesDelayWhenManyTokenGuessesArriveAtOnce() {
        guesses.recordFailure(one, "a");
        guesses.recordFailure(one, "b");
        for (int i = 1; i <= TokenGuessLimiter.MAX_PER_PAUSE; i++) {
            assertThat(guesses.beginPause(one)).isEqualTo(PAUSE);
        }
        for (int i = TokenGuessLimiter.MAX_PER_PAUSE + 1; i <= 1_000; i++) {
            assertThat(guesses.beginPause(one))
                    .isEqualTo(PAUSE.multipliedBy(i).dividedBy(TokenGuessLimiter.MAX_PER_PAUSE));
        }
        for (int i = 0; i < 1_000; i++) {
            guesses.endPause(one);
        }
        assertThat(guesses.beginPause(one)).isEqualTo(PAUSE);
    }

    /**
     * Once the limiter cannot remember more wrong tokens, each further token counts as a new guess every time it is
     * sent.
     */
    @Test
    void remembersLimitedNumberOfWrongTokensPerClientAddress() {
        TokenGuessLimiter many = new TokenGuessLimiter(TokenGuessLimiter.MAX_TOKENS + 2, PAUSE, nanos::get);
        for (int i = 0; i < TokenGuessLimiter.MAX_TOKENS; i++) {
            many.recordFailure(one, "guess" + i);
            many.recordFailure(one, "guess" + i);
        }
        assertThat(many.recordFailure(one, "x")).isFalse();
        assertThat(many.recordFailure(one, "x")).isFalse();
        assertThat(many.recordFailure(one, "x")).isTrue();
        assertThat(many.recordFailure(one, "guess0")).isFalse();
    }
}
