package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.ReactiveAuthenticationManager;
import reactor.core.publisher.Mono;

class CredentialFilterTest {
    private static final int MAX_WRONG = 3;

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private CredentialFilter filter(String operatorToken, @Nullable ReactiveAuthenticationManager provider) {
        return new CredentialFilter(
                new Tokens(List.of(Tokens.Source.ofText(Role.OPERATOR, operatorToken))),
                new LoopbackTrust(true, ""),
                new TokenGuessLimiter(MAX_WRONG, Duration.ofMillis(20), System::nanoTime),
                provider,
                event -> seen.add(event.name()));
    }

    /** Sends a request with this header, and records the role of an accepted caller. */
    private MockServerWebExchange ask(CredentialFilter filter, String authorization) {
        MockServerWebExchange exchange = MockServerWebExchange.from(MockServerHttpRequest.get("/")
                .remoteAddress(new InetSocketAddress("192.0.2.1", 4711))
                .header("Authorization", authorization));
        filter.filter(
                        exchange,
                        passed -> Mono.fromRunnable(
                                () -> seen.add(Caller.of(passed).role().word())))
                .subscribe();
        return exchange;
    }

    private static @Nullable HttpStatusCode status(MockServerWebExchange exchange) {
        return exchange.getResponse().getStatusCode();
    }

    @Test
    void acceptsEveryVisibleAsciiCharacterInToken() {
        for (char character = '!'; character <= '~'; character++) {
            String token = character + "0123456789" + character + "abcdef" + character;
            assertThat(Tokens.Source.TOKEN.matcher(token).matches()).isTrue();
            seen.clear();
            ask(filter(token, null), "Bearer " + token);
            assertThat(seen).as(token).containsExactly("operator");
        }
    }

    @Test
    void rejectsEmptyBearerTokenAndIgnoresOtherSchemes() {
        CredentialFilter filter = filter("", null);
        for (String header : List.of("Bearer", "bearer ", "Bearer\t", "Bearer0123456789abcdef")) {
            assertThat(status(ask(filter, header))).as(header).hasToString("401 UNAUTHORIZED");
        }
        seen.clear();
        ask(filter, "Basic eDp5");
        assertThat(seen).containsExactly("none");
    }

    @Test
    void delaysResponsesAfterManyWrongTokens() {
        CredentialFilter filter = filter("operator-token-of-tests", null);
        for (int i = 0; i < 2 * MAX_WRONG; i++) {
            ask(filter, "Bearer guess" + i);
        }
        ask(filter, "Bearer operator-token-of-tests");
        await().until(() -> seen.size() == 2 * MAX_WRONG + 1);
        assertThat(seen).startsWith("WRONG_TOKEN", "WRONG_TOKEN", "WRONG_TOKEN");
        assertThat(seen).filteredOn("TOO_MANY_WRONG_TOKENS"::equals).hasSize(MAX_WRONG);
        assertThat(seen).filteredOn("operator"::equals).hasSize(1);
    }

    @Test
    void returns503WhenIdentityProviderTimesOut() {
        ReactiveAuthenticationManager silent = given -> Mono.never();
        MockServerWebExchange exchange =
                ask(filter("", CredentialFilter.withTimeout(silent, Duration.ofMillis(1))), "Bearer a.good.token");
        await().until(() -> HttpStatus.SERVICE_UNAVAILABLE.equals(status(exchange)));
    }

    @Test
    void doesNotCountFailedLoginsWhileIdentityProviderIsDown() {
        CredentialFilter filter = filter(
                "operator-token-of-tests",
                given -> Mono.error(new AuthenticationServiceException("connection refused")));
        for (int i = 0; i <= MAX_WRONG; i++) {
            MockServerWebExchange exchange = ask(filter, "Bearer a.good.token");
            assertThat(status(exchange)).hasToString("503 SERVICE_UNAVAILABLE");
            assertThat(exchange.getResponse().getHeaders().getFirst("Retry-After"))
                    .isEqualTo("1");
        }
        ask(filter, "Bearer operator-token-of-tests");
        assertThat(seen).containsExactly("operator");
    }
}
