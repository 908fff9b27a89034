package io.flomd.web;

import io.flomd.web.ApiRoute.Execution;
import io.flomd.web.ApiRoute.Location;
import io.flomd.web.ApiRoute.Reply;
import io.flomd.web.credential.Caller;
import io.flomd.web.credential.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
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
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.CacheControl;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.reactive.function.server.RequestPredicates;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerRequest;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Dispatches requests to a table of {@link ApiRoute routes}. It checks the caller's role, parses the parameters, runs
 * the handler on the route's thread, and converts exceptions to JSON problem responses.
 */
public final class ApiRoutes {
    public static final String BASE = "/api/v1";

    /**
     * This logger keeps the name that it had in earlier releases, because users' logging settings may refer to that
     * name.
     */
    private static final Logger LOG = LoggerFactory.getLogger("io.flomd.admin.api.ApiRoutes");

    private final List<ApiRoute> table;
    private final Supplier<@Nullable String> whyNoChanges;
    private final Consumer<HttpEvent> listener;
    private final Scheduler worker;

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
    }

    /** Returns all routes, including the one for the OpenAPI document. */
    public List<ApiRoute> table() {
        return List.copyOf(table);
    }

    public RouterFunction<ServerResponse> functions() {
        RouterFunctions.Builder builder = RouterFunctions.route();
        Map<String, Set<HttpMethod>> methods = new LinkedHashMap<>();
        for (ApiRoute route : table) {
            // A GET route also answers HEAD requests. The web server removes the body from those responses.
            List<HttpMethod> answered = route.method.equals(HttpMethod.GET)
                    ? List.of(HttpMethod.GET, HttpMethod.HEAD)
                    : List.of(route.method);
            builder.route(
                    RequestPredicates.path(BASE + route.template).and(request -> answered.contains(request.method())),
                    request -> answer(route, request));
            methods.computeIfAbsent(route.template, none -> new TreeSet<>()).addAll(answered);
        }
        methods.forEach((template, allowed) ->
                builder.route(RequestPredicates.path(BASE + template), request -> otherMethod(request, allowed)));
        return builder.route(
                        RequestPredicates.path(BASE + "/**"),
                        request -> problem(ApiProblem.of(
                                ProblemType.NO_SUCH_ROUTE, "no such endpoint; see " + BASE + "/openapi.json")))
                .build();
    }

    private Mono<ServerResponse> answer(ApiRoute route, ServerRequest request) {
        ApiRequest apiRequest = new ApiRequest(route, request);
        // Always switch threads explicitly, because authentication may have moved the request off its event loop.
        Scheduler scheduler = switch (route.execution) {
            case WORKER -> worker;
            case BLOCKING -> Schedulers.boundedElastic();
            case EVENT_LOOP -> Schedulers.fromExecutor(apiRequest.channel().eventLoop());
        };
        return Mono.defer(() -> {
                    apiRequest.readPathQueryAndHeaders();
                    checkRole(route, apiRequest.caller());
                    return route.readsBody()
                            ? ApiBody.read(request.exchange().getRequest(), route)
                                    .publishOn(scheduler)
                                    .doOnNext(body -> apiRequest.take(Location.BODY, body))
                                    .flatMap(body -> respond(route, apiRequest, request, scheduler))
                            : respond(route, apiRequest, request, scheduler);
                })
                .subscribeOn(scheduler)
                .onErrorResume(ApiRoutes::problem);
    }

    private void checkRole(ApiRoute route, Caller caller) {
        if (!caller.may(route.role)) {
            listener.accept(HttpEvent.FORBIDDEN);
            String never = whyNoChanges.get();
            if (route.role == Role.OPERATOR && never != null) {
                throw ApiProblem.of(ProblemType.NO_CHANGES, never);
            }
            throw ApiProblem.needs(route.role.word(), caller.isKnown());
        }
    }

    private static Mono<ServerResponse> respond(
            ApiRoute route, ApiRequest apiRequest, ServerRequest request, Scheduler scheduler) {
        if (route.isStream && request.method().equals(HttpMethod.HEAD)) {
            return begin(route, HttpStatus.OK).build();
        }
        Mono<Reply> answer = route.handler.apply(apiRequest);
        if (route.execution == Execution.EVENT_LOOP) {
            answer = answer.publishOn(scheduler)
                    .doOnSubscribe(begun -> HttpConnectionLimiter.beginLongWait(apiRequest.channel()))
                    .doFinally(over -> HttpConnectionLimiter.endLongWait(apiRequest.channel()));
        }
        return answer.flatMap(reply -> reply.body() instanceof Flux<?> events
                ? begin(route, reply.status())
                        .body((response, context) -> write(events.cast(String.class), response)
                                .doOnSubscribe(begun -> HttpConnectionLimiter.beginLongWait(apiRequest.channel()))
                                .doFinally(over -> HttpConnectionLimiter.endLongWait(apiRequest.channel())))
                : begin(route, reply.status()).bodyValue(ApiJson.write(reply.body())));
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

    /** Starts a response that must not be cached. */
    private static ServerResponse.BodyBuilder begin(ApiRoute route, HttpStatus status) {
        return ServerResponse.status(status)
                .contentType(route.isStream ? MediaType.TEXT_EVENT_STREAM : MediaType.APPLICATION_JSON)
                .cacheControl(CacheControl.noStore());
    }

    private static Mono<ServerResponse> otherMethod(ServerRequest request, Set<HttpMethod> allowed) {
        if (request.method().equals(HttpMethod.OPTIONS)) {
            return ServerResponse.noContent().allow(allowed).build();
        }
        request.exchange().getResponse().getHeaders().setAllow(allowed);
        return problem(ApiProblem.of(ProblemType.METHOD, request.method() + " is not supported here; use " + allowed));
    }

    private static Mono<ServerResponse> problem(Throwable failure) {
        if (!(failure instanceof ApiProblem problem)) {
            LOG.error("an API request failed", failure);
            return problem(ApiProblem.of(ProblemType.FAULT, "internal error; see the server's log"));
        }
        return ServerResponse.status(problem.status())
                .build((exchange, context) -> problem.answer(exchange.getResponse()));
    }
}
