package io.flomd.web;

import io.flomd.web.ApiRoute.Location;
import io.flomd.web.credential.Caller;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import org.springframework.web.server.ServerWebExchange;
import reactor.netty.http.server.HttpServerRequest;

/** Reads the parameters of an HTTP request. Every parameter must be declared by the request's route. */
public final class ApiRequest {
    private final ApiRoute route;
    private final ServerWebExchange exchange;
    private final HttpServerRequest read;
    private final Channel channel;
    private final Map<Location, MultiValueMap<String, String>> given = new EnumMap<>(Location.class);

    ApiRequest(ApiRoute route, ServerWebExchange exchange, Map<String, String> pathVariables) {
        this.route = route;
        this.exchange = exchange;
        given.put(Location.PATH, MultiValueMap.fromSingleValue(pathVariables));
        // Spring does not expose the Netty channel, so get it from the native request.
        this.read = ServerHttpRequestDecorator.getNativeRequest(exchange.getRequest());
        AtomicReference<Channel> found = new AtomicReference<>();
        read.withConnection(connection -> found.set(connection.channel()));
        this.channel = Objects.requireNonNull(found.get());
    }

    /** Reads the parameters in the query and the headers. Unknown or repeated parameters are rejected. */
    void readQueryAndHeaders() {
        take(Location.QUERY, exchange.getRequest().getQueryParams());
        MultiValueMap<String, String> headers = new LinkedMultiValueMap<>();
        for (ApiParameter<?> parameter : route.parameters(Location.HEADER)) {
            headers.addAll(parameter.name(), exchange.getRequest().getHeaders().getOrEmpty(parameter.name()));
        }
        take(Location.HEADER, headers);
    }

    /**
     * Stores the parameters from one location of the request. Throws an {@link ApiProblem} if one is unknown or has too
     * many values.
     */
    void take(Location location, MultiValueMap<String, String> parameters) {
        given.put(location, parameters);
        parameters.forEach((name, values) -> {
            // Headers may contain secrets, so for a header the error message shows only the number of values.
            String value = location == Location.HEADER ? values.size() + " values" : String.join(", ", values);
            int max = route.maxValues(location, name);
            if (max == 0) {
                boolean isOfBody = location == Location.QUERY && route.maxValues(Location.BODY, name) > 0;
                throw ApiProblem.parameter(
                        name,
                        value,
                        isOfBody ? "this parameter in the body, not in the URL" : route.allowedParameters(location));
            } else if (values.size() > max) {
                throw ApiProblem.parameter(name, value, max == 1 ? "one value" : "at most " + max + " values");
            }
        });
    }

    /** Whether the headers prove that no body follows. In HTTP/2, they cannot. */
    boolean lacksBody() {
        return read.version().majorVersion() == 1
                && !read.requestHeaders().contains(HttpHeaderNames.CONTENT_LENGTH)
                && !read.requestHeaders().contains(HttpHeaderNames.TRANSFER_ENCODING);
    }

    public Channel channel() {
        return channel;
    }

    public Caller caller() {
        return Caller.of(exchange);
    }

    /**
     * Returns the value of the parameter, if the request has one.
     *
     * @throws ApiProblem if the value is invalid, or if a required parameter is missing
     */
    public <T> Optional<T> find(ApiParameter<T> parameter) {
        Location location = route.locationOf(parameter);
        MultiValueMap<String, String> there = given.get(location);
        String text = there == null ? null : there.getFirst(parameter.name());
        // Treat an empty optional query parameter as absent, because HTML forms submit their empty fields too.
        boolean isLeftOut = text == null || (text.isEmpty() && location == Location.QUERY && !parameter.required());
        if (text == null || isLeftOut) {
            if (parameter.required()) {
                throw ApiProblem.parameter(parameter.name(), null, parameter.allowed());
            }
            return Optional.empty();
        }
        return Optional.of(parameter.read(text));
    }

    /** Returns the values of a required parameter in the body. */
    public <T> List<T> getAll(ApiParameter<T> parameter) {
        get(parameter);
        return Objects.requireNonNull(given.get(Location.BODY)).getOrDefault(parameter.name(), List.of()).stream()
                .map(parameter::read)
                .toList();
    }

    /** Returns the value of a required parameter. */
    public <T> T get(ApiParameter<T> parameter) {
        return find(parameter).orElseThrow(() -> ApiProblem.parameter(parameter.name(), null, parameter.allowed()));
    }
}
