package io.flomd.web;

import io.flomd.web.ApiRoute.Location;
import io.flomd.web.ApiRoute.Reply;
import io.flomd.web.credential.Caller;
import io.flomd.web.credential.Role;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.PathContainer;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.observation.ServerRequestObservationContext;
import org.springframework.web.reactive.function.server.RequestPredicates;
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
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Dispatches requests to a table of {@link ApiRoute routes}. It checks the caller's role, parses the parameters, runs
 * the handler on the route's thread, and converts exceptions to JSON problem responses.
 *
 * <p>This is the last web filter, so every request has passed the security filters. It responds by itself, because
 * Spring's dispatcher and codecs cost several times as much as a lock.
 */
@Order(Ordered.LOWEST_PRECEDENCE)
public final class ApiRoutes implements WebFilter {
    public static final String BASE = "/api/v1";

    private static final Logger LOG = LoggerFactory.getLogger(ApiRoutes.class);

    private final List<ApiRoute> table;
    private final Supplier<@Nullable String> whyNoChanges;
    private final Consumer<HttpEvent> listener;
    private final Scheduler worker;
    private final Map<HttpMethod, List<Mapping>> mappings = new HashMap<>();

    private record Mapping(PathPattern path, ApiRoute route) {}

    /**
     * @param version version of the service, for the OpenAPI document
     * @param whyNoChanges returns why no caller can have the operator role, or null if callers can have it
     */
    public ApiRoutes(
            List<ApiRoute> handled,
            String version,
            Supplier<@Nullable String> whyNoChanges,
            Consumer<HttpEvent> listener,
            Scheduler worker) {
        this.table = new ArrayList<>(handled);
        this.whyNoChanges = whyNoChanges;
        this.listener = listener;
        this.worker = worker;
        table.add(ApiRoute.get("/openapi.json", "getDescription", "This OpenAPI description")
                .blocking()
                .answers(Object.class, request -> OpenApi.of(table, BASE, version)));
        for (ApiRoute route : table) {
            Mapping mapping = new Mapping(PathPatternParser.defaultInstance.parse(BASE + route.template), route);
            methodsOf(route)
                    .forEach(method -> mappings.computeIfAbsent(method, none -> new ArrayList<>())
                            .add(mapping));
        }
    }

    /** A GET route also answers HEAD requests. The web server removes the body from those responses. */
    private static List<HttpMethod> methodsOf(ApiRoute route) {
        return route.method.equals(HttpMethod.GET) ? List.of(HttpMethod.GET, HttpMethod.HEAD) : List.of(route.method);
    }

    /** Returns all routes, including the one for the OpenAPI document. */
    public List<ApiRoute> table() {
        return List.copyOf(table);
    }

    /** Returns the responses to requests below {@link #BASE} that match no route. */
    public RouterFunction<ServerResponse> unmatched() {
        RouterFunctions.Builder builder = RouterFunctions.route();
        Map<String, Set<HttpMethod>> methods = new LinkedHashMap<>();
        for (ApiRoute route : table) {
            methods.computeIfAbsent(route.template, none -> new TreeSet<>()).addAll(methodsOf(route));
        }
        methods.forEach((template, allowed) ->
                builder.route(RequestPredicates.path(BASE + template), request -> otherMethod(request, allowed)));
        return builder.route(
                        RequestPredicates.path(BASE + "/**"),
                        request -> problem(ApiProblem.of(
                                ProblemType.NO_SUCH_ROUTE, "no such endpoint; see " + BASE + "/openapi.json")))
                .build();
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        PathContainer path = exchange.getRequest().getPath().pathWithinApplication();
        for (Mapping mapping : mappings.getOrDefault(exchange.getRequest().getMethod(), List.of())) {
            PathPattern.PathMatchInfo match = mapping.path.matchAndExtract(path);
            if (match != null) {
                ServerRequestObservationContext.findCurrent(exchange.getAttributes())
                        .ifPresent(observed -> observed.setPathPattern(mapping.path.getPatternString()));
                return answer(
                        mapping.route, new ApiRequest(mapping.route, exchange, match.getUriVariables()), exchange);
            }
        }
        return chain.filter(exchange);
    }

    private Mono<Void> answer(ApiRoute route, ApiRequest request, ServerWebExchange exchange) {
        ServerHttpResponse response = exchange.getResponse();
        return Mono.defer(() -> {
                    request.readQueryAndHeaders();
                    checkRole(route, request.caller());
                    if (route.isStream && exchange.getRequest().getMethod().equals(HttpMethod.HEAD)) {
                        return Mono.just(new Reply(HttpStatus.OK, Flux.empty()));
                    } else if (!route.readsBody() || request.lacksBody()) {
                        return handle(route, request);
                    }
                    return ApiBody.read(exchange.getRequest(), route).flatMap(body -> {
                        request.take(Location.BODY, body);
                        return handle(route, request);
                    });
                })
                .flatMap(reply -> respond(reply, request.channel(), response))
                .onErrorResume(failure -> response.isCommitted()
                        ? Mono.error(failure)
                        : asProblem(failure).answer(response));
    }

    /** Runs the handler on the route's thread. */
    private Mono<Reply> handle(ApiRoute route, ApiRequest request) {
        Mono<Reply> reply = Mono.defer(() -> route.handler.apply(request));
        return switch (route.execution) {
            case WORKER -> reply.subscribeOn(worker);
            case BLOCKING -> reply.subscribeOn(Schedulers.boundedElastic());
            case EVENT_LOOP -> {
                // Authentication may have moved the request off its event loop.
                EventLoop loop = request.channel().eventLoop();
                yield asLongWait(
                        loop.inEventLoop() ? reply : reply.subscribeOn(Schedulers.fromExecutor(loop)),
                        request.channel());
            }
        };
    }

    /** The wait ends before its result is passed on, so it cannot overlap with the connection's next request. */
    private static <T> Mono<T> asLongWait(Mono<T> wait, Channel channel) {
        return Mono.using(
                () -> {
                    HttpConnectionLimiter.beginLongWait(channel);
                    return channel;
                },
                begun -> wait,
                HttpConnectionLimiter::endLongWait);
    }

    private void checkRole(ApiRoute route, Caller caller) {
        if (!caller.may(route.role)) {
            listener.accept(HttpEvent.FORBIDDEN);
            String never = whyNoChanges.get();
            if (route.role == Role.OPERATOR && never != null) {
                throw ApiProblem.of(ProblemType.NO_CHANGES, never);
            }
            throw ApiProblem.needs(route.role.word(), caller);
        }
    }

    private static Mono<Void> respond(Reply reply, Channel channel, ServerHttpResponse response) {
        response.setStatusCode(reply.status());
        HttpHeaders headers = response.getHeaders();
        headers.setCacheControl("no-store");
        if (reply.body() instanceof Flux<?> events) {
            headers.setContentType(MediaType.TEXT_EVENT_STREAM);
            // Without this header, nginx holds events back until its buffer is full.
            headers.set("X-Accel-Buffering", "no");
            return asLongWait(write(events.cast(String.class), response), channel);
        }
        DataBuffer body = buffer(ApiJson.write(reply.body()));
        headers.setContentType(MediaType.APPLICATION_JSON);
        headers.setContentLength(body.readableByteCount());
        return response.writeWith(Mono.just(body));
    }

    /**
     * Writes events until the stream ends or the client disconnects. This method cancels the event stream explicitly,
     * because a connection that is already closed may never cancel its subscription.
     */
    private static Mono<Void> write(Flux<String> events, ServerHttpResponse response) {
        Sinks.Empty<Void> end = Sinks.empty();
        Flux<Mono<DataBuffer>> body = events.takeUntilOther(end.asMono()).map(text -> Mono.just(buffer(text)));
        return response.writeAndFlushWith(body)
                .onErrorResume(ApiProblem.class, problem -> problem.answer(response))
                .doFinally(signal -> end.tryEmitEmpty());
    }

    private static DataBuffer buffer(String text) {
        return DefaultDataBufferFactory.sharedInstance.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Mono<ServerResponse> otherMethod(ServerRequest request, Set<HttpMethod> allowed) {
        if (request.method().equals(HttpMethod.OPTIONS)) {
            return ServerResponse.noContent().allow(allowed).build();
        }
        request.exchange().getResponse().getHeaders().setAllow(allowed);
        return problem(ApiProblem.of(ProblemType.METHOD, request.method() + " is not supported here; use " + allowed));
    }

    private static ApiProblem asProblem(Throwable failure) {
        if (failure instanceof ApiProblem problem) {
            return problem;
        }
        LOG.error("an API request failed", failure);
        return ApiProblem.of(ProblemType.FAULT, "internal error; see the server's log");
    }

    private static Mono<ServerResponse> problem(ApiProblem problem) {
        return ServerResponse.status(problem.status())
                .build((exchange, context) -> problem.answer(exchange.getResponse()));
    }
}
