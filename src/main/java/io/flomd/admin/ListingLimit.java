package io.flomd.admin;

import static org.springframework.web.reactive.function.server.RequestPredicates.path;

import io.flomd.web.ManagementPath;
import io.flomd.web.PlainTextError;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.PathContainer;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;
import reactor.core.publisher.Mono;

/**
 * Limits the number of concurrent lock listings, because each listing uses memory until its client has read the whole
 * response.
 */
public final class ListingLimit implements WebFilter {
    private final List<PathPattern> listings;
    private final int max;
    private final Semaphore free;
    private final Runnable onReached;

    /**
     * @param management base path of the management endpoints. The limit also applies to the management endpoint that
     *     lists locks
     * @param onReached called for each refused request
     */
    public ListingLimit(ManagementPath management, int max, Runnable onReached) {
        this.listings = List.of(PathPatternParser.defaultInstance.parse("/locks/**"), management.below("/locks/**"));
        this.max = max;
        this.free = new Semaphore(max);
        this.onReached = onReached;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
        for (PathPattern listing : listings) {
            if (listing.matches(path)) {
                return Mono.defer(() -> limited(exchange, chain));
            }
        }
        return chain.filter(exchange);
    }

    private Mono<Void> limited(ServerWebExchange exchange, WebFilterChain chain) {
        if (!free.tryAcquire()) {
            onReached.run();
            exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, "1");
            return PlainTextError.write(
                    exchange.getResponse(),
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "flom.http.max-listings = " + max + ": too many listings are in progress; try again");
        }
        return chain.filter(exchange).doFinally(end -> free.release());
    }
}
