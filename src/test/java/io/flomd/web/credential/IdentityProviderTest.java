package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.flomd.testing.TestKeys;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.security.oauth2.jwt.NimbusReactiveJwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.JwtReactiveAuthenticationManager;
import reactor.core.publisher.Mono;

/**
 * Tests tokens from an identity provider, such as one that is configured under
 * {@code spring.security.oauth2.resourceserver.jwt}.
 */
class IdentityProviderTest {
    @ParameterizedTest
    @CsvSource({
        "openid flomd.operator, 60, OPERATOR",
        "flomd.reader, 60, READER",
        "operator admin, 60, NONE",
        "flomd.operator, -600, "
    })
    void derivesRoleFromScopeOfValidToken(String scope, int seconds, Role expected) throws Exception {
        Caller caller = ask("alice", scope, seconds);
        assertThat(caller == null ? null : caller.role()).isEqualTo(expected);
        assertThat(caller == null ? "alice" : caller.name()).isEqualTo("alice");
    }

    @ParameterizedTest
    @CsvSource(
            value = {"-, somebody without a name", "nobody, nobody"},
            nullValues = "-")
    void authenticatesCallerWithValidTokenEvenIfSubjectIsMissing(String subject, String name) throws Exception {
        Caller caller = ask(subject, "flomd.reader", 60);
        assertThat(caller).isNotNull();
        assertThat(caller.name()).isEqualTo(name);
        assertThat(caller.isKnown()).isTrue();
    }

    /** Returns the caller that the token identifies; null if the token is refused. */
    private static @Nullable Caller ask(@Nullable String subject, String scope, int seconds) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.RS256),
                new JWTClaimsSet.Builder()
                        .subject(subject)
                        .claim("scope", scope)
                        .expirationTime(Date.from(Instant.now().plusSeconds(seconds)))
                        .build());
        token.sign(new RSASSASigner(TestKeys.RSA.getPrivate()));
        CredentialFilter filter = new CredentialFilter(
                new Tokens(List.of()),
                new LoopbackTrust(false, ""),
                new TokenGuessLimiter(10, Duration.ZERO, System::nanoTime),
                new JwtReactiveAuthenticationManager(
                        NimbusReactiveJwtDecoder.withPublicKey((RSAPublicKey) TestKeys.RSA.getPublic())
                                .build()),
                event -> {});
        MockServerWebExchange exchange = MockServerWebExchange.from(
                MockServerHttpRequest.get("/").header("Authorization", "Bearer " + token.serialize()));
        AtomicReference<@Nullable Caller> caller = new AtomicReference<>();
        filter.filter(exchange, passed -> Mono.fromRunnable(() -> caller.set(Caller.of(passed))))
                .block();
        boolean refused = HttpStatus.UNAUTHORIZED.equals(exchange.getResponse().getStatusCode());
        assertThat(refused).isEqualTo(caller.get() == null);
        return caller.get();
    }
}
