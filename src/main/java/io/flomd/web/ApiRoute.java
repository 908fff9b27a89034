package io.flomd.web;

import io.flomd.web.credential.Role;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Declares one route of the API: its parameters, required role, responses and handler. Both request handling and the
 * OpenAPI document use this declaration, so they cannot diverge.
 */
public final class ApiRoute {
    public enum Location {
        PATH,
        QUERY,
        HEADER,
        /** A form or a JSON object. */
        BODY
    }

    /** Thread on which a handler runs. */
    enum Execution {
        /**
         * The API's throttled worker thread. Handlers that read the lock table run here, so that they do not delay lock
         * clients.
         */
        WORKER,
        /** A thread that may block, for example for a disk. The handler must not scan the lock table. */
        BLOCKING,
        /**
         * The event loop of the connection. The handler must neither block nor scan the lock table. The response may
         * come later, on any thread; it is cancelled if the client disconnects.
         */
        EVENT_LOOP
    }

    /**
     * Documents one possible response: its status, its description, and the type of its body. For a stream, the type is
     * that of each event's data.
     */
    record Answer(HttpStatus status, String description, Class<?> type) {}

    /**
     * A handler's response. Its status must be one of the declared {@link #answers}. For a stream, the body is a
     * {@code Flux} of formatted events.
     */
    public record Reply(HttpStatus status, Object body) {}

    public final HttpMethod method;
    /** Path below {@link ApiRoutes#BASE}, with parameters in braces. */
    public final String template;
    /**
     * The route's operation id in OpenAPI. The id must not change, because generated clients use it as a method name.
     */
    public final String id;

    final String summary;

    final List<Answer> answers = new ArrayList<>();
    final Set<ProblemType> problems = EnumSet.of(
            ProblemType.BAD_PARAMETER,
            ProblemType.WRONG_TOKEN,
            ProblemType.CROSS_SITE,
            ProblemType.TOO_MANY_WRONG_TOKENS,
            ProblemType.NO_IDENTITY_PROVIDER,
            ProblemType.FAULT);

    private final Map<Location, List<ApiParameter<?>>> parameters = new EnumMap<>(Location.class);
    private final IdentityHashMap<ApiParameter<?>, Location> locations = new IdentityHashMap<>();
    Role role = Role.NONE;
    Execution execution = Execution.WORKER;
    boolean isStream;
    /** Produces the response. Exceptions are converted to problem responses. */
    Function<ApiRequest, Mono<Reply>> handler = request -> Mono.empty();

    private ApiRoute(HttpMethod method, String template, String id, String summary) {
        this.method = method;
        this.template = template;
        this.id = id;
        this.summary = summary;
    }

    public static ApiRoute get(String template, String id, String summary) {
        return new ApiRoute(HttpMethod.GET, template, id, summary);
    }

    public static ApiRoute put(String template, String id, String summary) {
        return new ApiRoute(HttpMethod.PUT, template, id, summary);
    }

    public static ApiRoute post(String template, String id, String summary) {
        return new ApiRoute(HttpMethod.POST, template, id, summary);
    }

    public static ApiRoute delete(String template, String id, String summary) {
        return new ApiRoute(HttpMethod.DELETE, template, id, summary);
    }

    public ApiRoute role(Role needed) {
        role = needed;
        problems(ProblemType.NO_TOKEN, ProblemType.ROLE);
        return needed == Role.OPERATOR ? problems(ProblemType.NO_CHANGES) : this;
    }

    /** Declares parameters. Each is a path parameter if the template names it, and a query parameter otherwise. */
    public ApiRoute takes(ApiParameter<?>... known) {
        for (ApiParameter<?> parameter : known) {
            with(template.contains("{" + parameter.name() + "}") ? Location.PATH : Location.QUERY, parameter);
        }
        return this;
    }

    public ApiRoute header(ApiParameter<?>... known) {
        return with(Location.HEADER, known);
    }

    /**
     * Declares the parameters of the request body. If this method is called without parameters, the route accepts only
     * an empty body.
     */
    public ApiRoute body(ApiParameter<?>... known) {
        return with(Location.BODY, known);
    }

    private ApiRoute with(Location location, ApiParameter<?>... known) {
        parameters.computeIfAbsent(location, none -> new ArrayList<>()).addAll(List.of(known));
        for (ApiParameter<?> parameter : known) {
            locations.put(parameter, location);
        }
        return this;
    }

    /** Declares the errors that this route can return in addition to the common ones. */
    public ApiRoute problems(ProblemType... own) {
        problems.addAll(List.of(own));
        return this;
    }

    public ApiRoute blocking() {
        execution = Execution.BLOCKING;
        return this;
    }

    public ApiRoute answer(HttpStatus status, String description, Class<?> type) {
        answers.add(new Answer(status, description, type));
        return this;
    }

    public <T> ApiRoute answers(Class<T> type, Function<ApiRequest, T> answer) {
        return answersLater(type, request -> Mono.fromSupplier(() -> answer.apply(request)));
    }

    public <T> ApiRoute answersLater(Class<T> type, Function<ApiRequest, Mono<T>> answer) {
        handler = request -> answer.apply(request).map(body -> new Reply(HttpStatus.OK, body));
        return answer(HttpStatus.OK, "Success", type);
    }

    /**
     * Makes this route respond with server-sent events.
     *
     * @param event type of the data of each event
     */
    public ApiRoute streams(Class<?> event, Function<ApiRequest, Flux<String>> events) {
        isStream = true;
        handler = request -> Mono.fromSupplier(() -> new Reply(HttpStatus.OK, events.apply(request)));
        return answer(HttpStatus.OK, "Success", event);
    }

    /** Sets a handler that runs on the event loop. */
    public ApiRoute answersOnEventLoop(Function<ApiRequest, Mono<Reply>> answer) {
        execution = Execution.EVENT_LOOP;
        handler = answer;
        return this;
    }

    public List<ApiParameter<?>> parameters(Location location) {
        return parameters.getOrDefault(location, List.of());
    }

    Location locationOf(ApiParameter<?> parameter) {
        Location location = locations.get(parameter);
        if (location == null) {
            throw new IllegalStateException(template + " does not name " + parameter.name());
        }
        return location;
    }

    /** Returns the maximum number of values for this parameter, or 0 if the route does not declare it. */
    int maxValues(Location location, String name) {
        for (ApiParameter<?> parameter : parameters(location)) {
            if (parameter.name().equals(name)) {
                return parameter.maxValues();
            }
        }
        return 0;
    }

    boolean readsBody() {
        return parameters.containsKey(Location.BODY);
    }

    String allowedParameters(Location location) {
        return parameters(location).isEmpty()
                ? "no parameters"
                : parameters(location).stream().map(ApiParameter::name).collect(Collectors.joining(", "));
    }
}
