package io.flomd.web.credential;

import io.flomd.web.ApiProblem;
import io.flomd.web.HttpEvent;
import io.flomd.web.ManagementPath;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.CacheControl;
import org.springframework.http.server.PathContainer;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;
import reactor.core.publisher.Mono;

/**
 * Requires the reader role for lock listings and for the management endpoints, except health, info and Prometheus
 * metrics. API routes check their roles themselves.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 20)
public final class RoleFilter implements WebFilter {
    private final List<PathPattern> readers;
    private final List<PathPattern> unrestricted;
    private final Consumer<HttpEvent> listener;

    public RoleFilter(ManagementPath management, Consumer<HttpEvent> listener) {
        this.readers = List.of(PathPatternParser.defaultInstance.parse("/locks/**"), management.below("/**"));
        this.unrestricted = Stream.of("/health/**", "/info", "/prometheus")
                .map(open -> management.below(open))
                .toList();
        this.listener = listener;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
        boolean needsReader = matches(readers, path) && !matches(unrestricted, path);
        if (needsReader && !Caller.of(exchange).may(Role.READER)) {
            listener.accept(HttpEvent.FORBIDDEN);
            return ApiProblem.needs(Role.READER.word(), Caller.of(exchange).isKnown())
                    .answer(exchange.getResponse());
        }
        if (needsReader) {
            // The response depends on the caller and on the current state, so it must not be cached.
            exchange.getResponse().getHeaders().setCacheControl(CacheControl.noStore());
        }
        return chain.filter(exchange);
    }

    private static boolean matches(List<PathPattern> patterns, PathContainer path) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(path));
    }
}
