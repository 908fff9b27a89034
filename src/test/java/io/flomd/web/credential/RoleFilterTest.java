package io.flomd.web.credential;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.web.ManagementPath;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.publisher.Mono;

class RoleFilterTest {
    @ParameterizedTest
    @CsvSource({
        "/actuator, /actuator/flomconf, true",
        "/actuator, /actuator/health/readiness, false",
        "/manage/, /manage/flomconf, true",
        "/manage/, /manage/health, false",
        "/, /flomconf, true",
        "/, /locks, true",
        "/, /, false",
        "/, /api/v1/lease/locks/1, false",
        "/actuator, /actuator, true",
        "/, /health/liveness, false",
        "/, /prometheus, false"
    })
    void managementEndpointsRequireReaderRoleUnderAnyBasePath(String managementPath, String path, boolean refused) {
        MockServerWebExchange exchange = MockServerWebExchange.from(
                MockServerHttpRequest.get(path).remoteAddress(new InetSocketAddress("192.0.2.1", 4711)));
        new RoleFilter(
                        new ManagementPath(managementPath),
                        Stream.of("health", "info", "prometheus", "flomconf")
                                .map(id -> new RoleFilter.Endpoint(id, id, false))
                                .toList(),
                        event -> {})
                .filter(exchange, passed -> Mono.empty())
                .block();
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(refused ? HttpStatus.UNAUTHORIZED : null);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /actuator/loggers/root, READER, false",
        "POST, /actuator/loggers/root, READER, true",
        "POST, /actuator/loggers/root, OPERATOR, false",
        "POST, /actuator/health/stop, READER, true",
        "GET, /actuator/info, READER, true"
    })
    void authorizesByEndpointAndOperationEvenIfPathsAreRemapped(
            String method, String path, Role role, boolean refused) {
        MockServerWebExchange exchange =
                MockServerWebExchange.from(MockServerHttpRequest.method(HttpMethod.valueOf(method), path));
        Caller.known(exchange, role::word, Set.of(role)).storeIn(exchange);
        List<RoleFilter.Endpoint> endpoints = List.of(
                new RoleFilter.Endpoint("health", "health", false),
                new RoleFilter.Endpoint("loggers", "loggers", true),
                new RoleFilter.Endpoint("shutdown", "health/stop", true),
                new RoleFilter.Endpoint("heapdump", "info", false));
        new RoleFilter(new ManagementPath("/actuator"), endpoints, event -> {})
                .filter(exchange, passed -> Mono.empty())
                .block();
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(refused ? HttpStatus.FORBIDDEN : null);
    }
}
