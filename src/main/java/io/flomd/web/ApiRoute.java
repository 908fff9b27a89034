package io.flomd.web;

import io.flomd.web.credential.Role;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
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
 * A route of the API. Its responses and its description in OpenAPI are made from the same object, so that they cannot
 * differ.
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
        /** The worker of the API, which does not delay lock requests. */
        WORKER,
        /** A thread that may block, for example for a disk. The handler must not scan the lock table. */
        BLOCKING,
        /**
         * The event loop of the connection. The handler must neither block nor scan the lock table. The response may
         * come later, on any thread; it is cancelled if the client disconnects.
         */
        EVENT_LOOP
    }

    /** Describes a response by its human-readable reason, and the type of its body or of the data of each event. */
    record Answer(HttpStatus status, String description, Class<?> type) {}

    /** A response with the status of one of the {@link #answers}. The body of a stream has its events, as text. */
    public record Reply(HttpStatus status, Object body) {}

    public final HttpMethod method;
    /** Path below {@link ApiRoutes#BASE}, with parameters in braces. */
    public final String template;
    /** Operation id in OpenAPI. It must not change, because generated clients use it as a name. */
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
    Role role = Role.NONE;
    Execution execution = Execution.WORKER;
    boolean isStream;
    /** Makes the response. Exceptions become problems. */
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

    /** Adds parameters of the path, if the template names them, or of the query. */
    public ApiRoute takes(ApiParameter<?>... known) {
        for (ApiParameter<?> parameter : known) {
            with(template.contains("{" + parameter.name() + "}") ? Location.PATH : Location.QUERY, parameter);
        }
        return this;
    }

    public ApiRoute header(ApiParameter<?>... known) {
        return with(Location.HEADER, known);
    }

    /** Reads the body and adds its parameters. Without parameters, only an empty body is accepted. */
    public ApiRoute body(ApiParameter<?>... known) {
        return with(Location.BODY, known);
    }

    private ApiRoute with(Location location, ApiParameter<?>... known) {
        parameters.computeIfAbsent(location, none -> new ArrayList<>()).addAll(List.of(known));
        return this;
    }

    /** Adds problems to those that all routes of this role have. */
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
        return answer(HttpStatus.OK, "The answer", type);
    }

    /** @param event type of the data of each event */
    public ApiRoute streams(Class<?> event, Function<ApiRequest, Flux<String>> events) {
        isStream = true;
        handler = request -> Mono.fromSupplier(() -> new Reply(HttpStatus.OK, events.apply(request)));
        return answer(HttpStatus.OK, "The answer", event);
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
        return parameters.keySet().stream()
                .filter(location -> parameters(location).contains(parameter))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(template + " does not name " + parameter.name()));
    }

    /** Returns how often a request may have this parameter; 0 if the parameter is unknown. */
    int maxValues(Location location, String name) {
        return parameters(location).stream()
                .filter(parameter -> parameter.name().equals(name))
                .mapToInt(ApiParameter::maxValues)
                .findFirst()
                .orElse(0);
    }

    boolean readsBody() {
        return parameters.containsKey(Location.BODY);
    }

    String allowedParameters(Location location) {
        return parameters(location).isEmpty()
                ? "no parameter"
                : parameters(location).stream().map(ApiParameter::name).collect(Collectors.joining(", "));
    }
}
