package io.flomd.web.credential;

import io.flomd.access.AccessSubject;
import io.flomd.web.ApiProblem;
import io.flomd.web.HttpEvent;
import io.flomd.web.ProblemType;
import io.flomd.web.credential.Tokens.Owner;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.LockedException;
import org.springframework.security.authentication.ReactiveAuthenticationManager;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Identifies callers by their bearer token. Refuses requests with an unknown token, even if the route needs none.
 *
 * @param provider checks tokens that are not configured; null if there is no identity provider
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 10)
public record CredentialFilter(
        Tokens tokens,
        LoopbackTrust loopback,
        TokenGuessLimiter guesses,
        @Nullable ReactiveAuthenticationManager provider,
        Consumer<HttpEvent> listener)
        implements WebFilter {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialFilter.class);

    private static final String BEARER = "Bearer";
    /**
     * Timeout for the identity provider. Without it, requests that wait for the provider could use up the connections
     * that health probes need.
     */
    private static final Duration PROVIDER_TIMEOUT = Duration.ofSeconds(10);

    /** The only routes that a removed token can use. They let it renew and release, but begin nothing new. */
    private static final PathPattern LEASE_ROUTES = PathPatternParser.defaultInstance.parse("/api/v1/lease/**");

    /** Verifies the token of a client of the lock port, or fails with a message for it. */
    public CompletableFuture<AccessSubject.Token> identifyClient(String token, InetAddress address) {
        return authenticate(" " + token, address)
                .onErrorMap(why -> new BadCredentialsException(
                        isWrong(why) || why instanceof LockedException
                                ? "the token is unknown or not currently valid"
                                : "the identity provider cannot currently verify the token",
                        why))
                .filter(owner -> Role.CLIENT.isIn(owner.roles()))
                .switchIfEmpty(Mono.error(() -> new BadCredentialsException("the token does not allow locking")))
                .map(Owner::token)
                .toFuture();
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        loopback.caller(exchange).storeIn(exchange);
        String header = exchange.getRequest().getHeaders().getFirst(HttpHeaders.AUTHORIZATION);
        if (header == null || !header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return chain.filter(exchange);
        }
        return authenticate(header.substring(BEARER.length()), Caller.addressOf(exchange))
                .map(owner -> {
                    if (owner.token().isRemoved()
                            && !LEASE_ROUTES.matches(
                                    exchange.getRequest().getPath().pathWithinApplication())) {
                        throw new BadCredentialsException("the token has been removed");
                    }
                    Caller.known(exchange, owner.token(), owner.roles()).storeIn(exchange);
                    return chain.filter(exchange);
                })
                .onErrorResume(
                        AuthenticationException.class,
                        why -> Mono.just(problem(why).answer(exchange.getResponse())))
                .flatMap(Function.identity());
    }

    /**
     * Authenticates a bearer token. Spring Security's own filter is not used, because it rejects characters that
     * {@link Tokens.Source#TOKEN} allows.
     */
    private Mono<Owner> authenticate(String credential, InetAddress address) {
        if (!credential.startsWith(" ") || credential.isBlank()) {
            return Mono.error(new BadCredentialsException("the token is missing"));
        }
        String token = credential.strip();

        return check(token)
                .flatMap(known -> afterPause(address, Mono.just(known)))
                .onErrorResume(
                        CredentialFilter::isWrong,
                        wrong -> guesses.recordFailure(address, token)
                                ? afterPause(address, Mono.error(new LockedException("too many wrong tokens")))
                                : Mono.error(wrong));
    }

    private Mono<Owner> afterPause(InetAddress address, Mono<Owner> result) {
        Duration time = guesses.beginPause(address);
        return time.isZero()
                ? result
                : Mono.delay(time).doFinally(end -> guesses.endPause(address)).then(result);
    }

    private Mono<Owner> check(String token) {
        CompletableFuture<Optional<Owner>> owner = tokens.ownerOf(token);
        // Switch threads, so that the rest of the request does not occupy the thread that read the token file.
        return (owner.isDone()
                        ? Mono.just(owner.join())
                        : Mono.fromFuture(owner).publishOn(Schedulers.boundedElastic()))
                .flatMap(found -> found.map(Mono::just).orElseGet(() -> byProvider(token)));
    }

    private Mono<Owner> byProvider(String token) {
        if (provider == null) {
            return Mono.error(new BadCredentialsException("the token is unknown"));
        }
        return withTimeout(provider, PROVIDER_TIMEOUT)
                .authenticate(new BearerTokenAuthenticationToken(token))
                .map(who -> {
                    Set<Role> roles = EnumSet.noneOf(Role.class);
                    who.getAuthorities().forEach(authority -> roles.add(Role.ofAuthority(authority.getAuthority())));
                    // A token may have no subject, for example if it was issued to a program.
                    return new Owner(() -> who.getName().isEmpty() ? "somebody without a name" : who.getName(), roles);
                });
    }

    /** Wraps the provider so that authentication fails if it does not answer in time. */
    static ReactiveAuthenticationManager withTimeout(ReactiveAuthenticationManager provider, Duration limit) {
        return given -> provider.authenticate(given)
                .timeout(
                        limit,
                        Mono.error(() ->
                                new AuthenticationServiceException("no response within " + limit.toSeconds() + " s")));
    }

    /** Whether the token was checked and is invalid. */
    private static boolean isWrong(Throwable failure) {
        return failure instanceof AuthenticationException
                && !(failure instanceof LockedException)
                && !(failure instanceof AuthenticationServiceException);
    }

    private ApiProblem problem(AuthenticationException why) {
        if (why instanceof LockedException) {
            listener.accept(HttpEvent.TOO_MANY_WRONG_TOKENS);
            return ApiProblem.of(
                    ProblemType.TOO_MANY_WRONG_TOKENS,
                    "the token is unknown, and this address has sent too many wrong tokens (flom.admin.max-wrong-tokens): its requests with a token are delayed for a minute");
        }
        if (why instanceof AuthenticationServiceException) {
            LOG.warn("the identity provider cannot verify a token: {}", why.getMessage());
            return ApiProblem.of(
                    ProblemType.NO_IDENTITY_PROVIDER,
                    "the identity provider cannot currently verify the token; try again");
        }
        listener.accept(HttpEvent.WRONG_TOKEN);
        return ApiProblem.of(ProblemType.WRONG_TOKEN, "the token is unknown or not currently valid");
    }

    /** Spring calls this method for each request. */
    @Override
    public String toString() {
        return "CredentialFilter";
    }
}
