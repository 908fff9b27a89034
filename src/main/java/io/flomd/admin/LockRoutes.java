package io.flomd.admin;

import static org.springframework.web.reactive.function.server.RequestPredicates.path;

import io.flomd.engine.EngineClock;
import io.flomd.engine.LockEngine;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.ViewQuery;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerRequest;
import org.springframework.web.reactive.function.server.ServerResponse;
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
 * @param clock provides the timestamp of a listing; the table knows only the time of its last command
 * @param worker scheduler on which the lock table is read
 */
public record LockRoutes(LockEngine engine, EngineClock clock, Scheduler worker) {
    /** Maximum number of items that one query reads from the lock table. Larger pages would delay lock requests. */
    static final int PAGE = 100;

    static final int CHUNK_BYTES = 8192;
    /** Number of chunks that the worker thread produces in one task. The worker pauses after each task. */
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
                    .bodyValue("Accept: no supported media type; use application/json or text/plain\n");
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
        LockPages pages = new LockPages(engine, clock, ViewQuery.ofRequestedName(name, PAGE));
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
        // The next page is rendered only after the client has consumed all chunks of the previous one.
        Flux<DataBuffer> body = Flux.fromIterable(() -> format.listing(shown))
                .concatMapIterable(LockRoutes::chunks, 1)
                .subscribeOn(worker)
                // Requesting the chunks from another thread splits the work into separate worker tasks, and the worker
                // pauses after each task.
                .publishOn(Schedulers.parallel(), CHUNKS_PER_TASK);
        return ServerResponse.ok().contentType(format.type()).body(BodyInserters.fromDataBuffers(body));
    }

    /**
     * Splits the text into small chunks. Backpressure counts chunks, so their size bounds the memory that a slow reader
     * uses.
     */
    static List<DataBuffer> chunks(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return IntStream.iterate(0, from -> from < bytes.length, from -> from + CHUNK_BYTES)
                .<DataBuffer>mapToObj(from -> DefaultDataBufferFactory.sharedInstance.wrap(
                        ByteBuffer.wrap(bytes, from, Math.min(CHUNK_BYTES, bytes.length - from))
                                .slice()))
                .toList();
    }
}
