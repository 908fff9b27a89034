package io.flomd.admin;

import static org.springframework.web.reactive.function.server.RequestPredicates.path;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.ViewQuery;
import io.flomd.web.ManagementPath;
import io.flomd.web.PlainTextError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.PathContainer;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerRequest;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Lists locks: {@code GET /locks}, {@code GET /locks?prefix=…} and {@code GET /locks/{name}} (or {@code GET
 * /locks?name=…}). Answers with JSON, or with a table if the client prefers {@code text/plain}. {@code process=…}
 * selects clients whose process begins with this text.
 *
 * <p>Reads locks page by page, as fast as the client reads the response, so that lock requests are not delayed.
 * Concurrent changes may or may not appear. A worker reads the pages, so that event loops can answer health probes.
 *
 * @param clock time of the listings; the table knows only the time of its last command
 * @param worker reads the locks
 */
public record LockRoutes(LockEngine engine, EngineClock clock, Scheduler worker) {
    /** {@link ViewQuery#limit() Limit} of a page; larger pages would delay lock requests. */
    static final int PAGE = 100;

    static final int CHUNK_BYTES = 8192;
    /** Number of chunks that the worker makes before it pauses for other threads. */
    private static final int CHUNKS_PER_TASK = 16;

    public RouterFunction<ServerResponse> functions() {
        return RouterFunctions.route(path("/locks").or(path("/locks/{name}")), this::answer);
    }

    private Mono<ServerResponse> answer(ServerRequest request) {
        HttpMethod method = request.method();
        if (!method.equals(HttpMethod.GET) && !method.equals(HttpMethod.HEAD)) {
            return ServerResponse.status(
                            method.equals(HttpMethod.OPTIONS) ? HttpStatus.NO_CONTENT : HttpStatus.METHOD_NOT_ALLOWED)
                    .allow(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS)
                    .build();
        } else if (!ListingFormat.isAcceptable(request)) {
            return ServerResponse.status(HttpStatus.NOT_ACCEPTABLE)
                    .contentType(ListingFormat.TEXT.type())
                    .bodyValue("Accept: none of these is possible. Allowed: application/json, text/plain\n");
        }
        String text = request.pathVariables()
                .getOrDefault("name", request.queryParam("name").orElse(null));
        if (text == null) {
            ViewQuery query = ViewQuery.ofPrefix(request.queryParam("prefix").orElse(""), PAGE);
            return answer(request, new LockPages(engine, clock, query));
        }
        ResourceName name = ResourceName.ofBytes(text.getBytes(StandardCharsets.UTF_8));
        if (name == null) {
            return ServerResponse.notFound().build();
        }
        LockPages pages = new LockPages(engine, clock, ViewQuery.ofName(name, PAGE));
        return Mono.fromCallable(pages::skipEmpty)
                .subscribeOn(worker)
                .flatMap(any ->
                        any ? answer(request, pages) : ServerResponse.notFound().build());
    }

    private Mono<ServerResponse> answer(ServerRequest request, LockPages pages) {
        ListingFormat format = ListingFormat.of(request);
        if (request.method().equals(HttpMethod.HEAD)) {
            return ServerResponse.ok().contentType(format.type()).build();
        }
        String process = request.queryParam("process").orElse("");
        LockPages shown = process.isEmpty() ? pages : pages.only(client -> client.hasProcess(process));
        // The next text is made when all chunks of the previous one are taken.
        Flux<DataBuffer> body = Flux.fromIterable(() -> format.listing(shown))
                .concatMapIterable(LockRoutes::chunks, 1)
                .subscribeOn(worker)
                // Another thread requests the chunks, so each batch is a separate task, after which the worker pauses.
                .publishOn(Schedulers.parallel(), CHUNKS_PER_TASK);
        return ServerResponse.ok().contentType(format.type()).body(BodyInserters.fromDataBuffers(body));
    }

    /** Splits the text into small chunks, because their number limits the memory that a slow reader uses. */
    static List<DataBuffer> chunks(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return IntStream.iterate(0, from -> from < bytes.length, from -> from + CHUNK_BYTES)
                .<DataBuffer>mapToObj(from -> DefaultDataBufferFactory.sharedInstance.wrap(
                        ByteBuffer.wrap(bytes, from, Math.min(CHUNK_BYTES, bytes.length - from))
                                .slice()))
                .toList();
    }

    /** Actuator endpoint {@code locks}: holders and waiters in the same JSON. */
    @Endpoint(id = "locks")
    public record LocksEndpoint(LockEngine engine, EngineClock clock) {
        /** Maximum length of an answer, which is in memory as a whole. */
        static final int MAX_LENGTH = 4_000_000;

        /** Returns all locks, or status 400 if the answer is too long. */
        @ReadOperation(produces = "application/json")
        public WebEndpointResponse<String> all(@Nullable String prefix) {
            return listing(ViewQuery.ofPrefix(prefix == null ? "" : prefix, PAGE));
        }

        @ReadOperation(produces = "application/json")
        public WebEndpointResponse<String> one(@Selector String name) {
            ResourceName resource = ResourceName.ofBytes(name.getBytes(StandardCharsets.UTF_8));
            return resource == null
                    ? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND)
                    : listing(ViewQuery.ofName(resource, PAGE));
        }

        private WebEndpointResponse<String> listing(ViewQuery query) {
            StringBuilder text = new StringBuilder();
            for (Iterator<String> parts = ListingFormat.JSON.listing(new LockPages(engine, clock, query));
                    parts.hasNext(); ) {
                text.append(parts.next());
                if (text.length() > MAX_LENGTH) {
                    return new WebEndpointResponse<>(
                            "{\"error\":\"more than " + MAX_LENGTH + " characters: ask for a prefix, or GET /locks\"}",
                            WebEndpointResponse.STATUS_BAD_REQUEST);
                }
            }
            return new WebEndpointResponse<>(text.toString());
        }
    }

    /** Limits the number of concurrent listings, because each uses memory until its client has read it. */
    public static final class ListingLimit implements WebFilter {
        private final List<PathPattern> listings;
        private final int max;
        private final Semaphore free;
        private final Runnable onReached;

        /**
         * @param management path of the management endpoints, one of which lists locks
         * @param onReached called for each refused request
         */
        public ListingLimit(ManagementPath management, int max, Runnable onReached) {
            this.listings =
                    List.of(PathPatternParser.defaultInstance.parse("/locks/**"), management.below("/locks/**"));
            this.max = max;
            this.free = new Semaphore(max);
            this.onReached = onReached;
        }

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
            PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
            return listings.stream().anyMatch(listing -> listing.matches(path))
                    ? Mono.defer(() -> limited(exchange, chain))
                    : chain.filter(exchange);
        }

        private Mono<Void> limited(ServerWebExchange exchange, WebFilterChain chain) {
            if (!free.tryAcquire()) {
                onReached.run();
                exchange.getResponse().getHeaders().set(HttpHeaders.RETRY_AFTER, "1");
                return PlainTextError.write(
                        exchange.getResponse(),
                        HttpStatus.SERVICE_UNAVAILABLE,
                        "flom.http.max-listings = " + max + ": too many listings are being read; try again");
            }
            return chain.filter(exchange).doFinally(end -> free.release());
        }
    }
}
