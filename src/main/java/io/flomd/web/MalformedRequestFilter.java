package io.flomd.web;

import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import reactor.core.publisher.Mono;

/**
 * Handles two client errors that Spring would treat as server failures and log with a stack trace: an invalid
 * {@code Accept} header, and a path below an unknown health component.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
public final class MalformedRequestFilter implements WebFilter {
    /** Maximum number of media types in an {@code Accept} header. Spring refuses to sort a longer list. */
    static final int MAX_TYPES = 50;

    private final PathPattern belowHealth;

    public MalformedRequestFilter(ManagementPath management) {
        belowHealth = management.below("/health/*/**");
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        if (!hasValidAccept(exchange.getRequest())) {
            return PlainTextError.write(
                    exchange.getResponse(),
                    HttpStatus.NOT_ACCEPTABLE,
                    "Accept: invalid header; expected at most " + MAX_TYPES + " media types such as text/plain;q=0.5");
        }
        Mono<Void> answer = chain.filter(exchange);
        return belowHealth.matches(exchange.getRequest().getPath().pathWithinApplication())
                ? answer.onErrorResume(IllegalStateException.class, missing -> {
                    exchange.getResponse().setStatusCode(HttpStatus.NOT_FOUND);
                    return exchange.getResponse().setComplete();
                })
                : answer;
    }

    private static boolean hasValidAccept(ServerHttpRequest request) {
        try {
            return request.getHeaders().getAccept().size() <= MAX_TYPES;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
