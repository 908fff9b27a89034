package io.flomd.web.credential;

import io.flomd.web.ApiProblem;
import io.flomd.web.HttpEvent;
import io.flomd.web.ManagementPath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpMethod;
import org.springframework.http.server.PathContainer;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;
import reactor.core.publisher.Mono;

/**
 * Decides the role that a lock listing or an operation of a management endpoint needs. API routes check their roles
 * themselves.
 */
@Order(Ordered.HIGHEST_PRECEDENCE + 20)
public final class RoleFilter implements WebFilter {
    /** The roles for reading that differ from the reader's. Dumps and settings can reveal the operator's token. */
    private static final Map<String, Role> READING = Map.of(
            "health",
            Role.NONE,
            "info",
            Role.NONE,
            "prometheus",
            Role.NONE,
            "configprops",
            Role.OPERATOR,
            "env",
            Role.OPERATOR,
            "heapdump",
            Role.OPERATOR);

    private static final Set<HttpMethod> READS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

    /**
     * An exposed endpoint.
     *
     * @param path its path below the base path, which the operator may have changed
     */
    public record Endpoint(String id, String path, boolean hasWrites) {}

    private final List<PathPattern> readers = new ArrayList<>();
    private final Map<PathPattern, Endpoint> endpoints = new HashMap<>();
    private final Consumer<HttpEvent> listener;

    public RoleFilter(ManagementPath management, List<Endpoint> exposed, Consumer<HttpEvent> listener) {

        exposed.forEach(endpoint ->
                endpoints.put(management.below(("/" + endpoint.path + "/**").replaceAll("/+", "/")), endpoint));
        readers.add(PathPatternParser.defaultInstance.parse("/locks/**"));
        // At the root, all other paths belong to the console and the API.
        readers.addAll(management.isRoot() ? endpoints.keySet() : Set.of(management.below("/**")));
        this.listener = listener;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
        Role needed = roleFor(exchange.getRequest().getMethod(), path);
        if (!Caller.of(exchange).may(needed)) {
            listener.accept(HttpEvent.FORBIDDEN);
            return ApiProblem.needs(needed.word(), Caller.of(exchange)).answer(exchange.getResponse());
        }
        if (needed != Role.NONE) {
            // The response depends on the caller and on the current state, so it must not be cached.
            exchange.getResponse().getHeaders().setCacheControl(CacheControl.noStore());
        }
        return chain.filter(exchange);
    }

    /** If the paths of several endpoints overlap, the strictest role applies. */
    private Role roleFor(HttpMethod method, PathContainer path) {
        if (!matches(readers, path)) {
            return Role.NONE;
        }
        return endpoints.entrySet().stream()
                .filter(entry -> entry.getKey().matches(path))
                .map(Map.Entry::getValue)
                .map(endpoint -> endpoint.hasWrites && !READS.contains(method)
                        ? Role.OPERATOR
                        : READING.getOrDefault(endpoint.id, Role.READER))
                .max(Comparator.naturalOrder())
                .orElse(Role.READER);
    }

    private static boolean matches(List<PathPattern> patterns, PathContainer path) {
        for (PathPattern pattern : patterns) {
            if (pattern.matches(path)) {
                return true;
            }
        }
        return false;
    }
}
