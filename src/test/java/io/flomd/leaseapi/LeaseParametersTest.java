package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.engine.LeaseBounds;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiRequest;
import io.flomd.web.ApiRoute;
import io.flomd.web.RouteServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Tests valid and invalid parameters of leases and their locks. */
class LeaseParametersTest {
    private static final String SECRET = "6f1c1a52-6d1f-4c39-9d3c-0e6c2f1f8a11";

    private final LeaseParameters parameters =
            new LeaseParameters(new LeaseBounds(Duration.ofSeconds(1), Duration.ofDays(1), Duration.ofDays(7)));
    private final ApiParameter<?>[] ofBody = {
        LeaseParameters.RESOURCE,
        LeaseParameters.KIND,
        LeaseParameters.MODE,
        LeaseParameters.QUANTITY,
        LeaseParameters.ELEMENT,
        LeaseParameters.PRIORITY,
        LeaseParameters.GROUP,
        LeaseParameters.REASON,
        LeaseParameters.NAME,
        LeaseParameters.LIFESPAN,
        LeaseParameters.POLL,
        parameters.ttl,
        parameters.wait,
        parameters.hold,
        parameters.keep
    };
    private final RouteServer server = new RouteServer(
            ApiRoute.put("/locks/{number}", "takeLock", "Takes a lock")
                    .takes(LeaseParameters.NUMBER)
                    .header(LeaseParameters.SECRET)
                    .body(ofBody)
                    .answers(Map.class, this::echo),
            ApiRoute.post("/lease", "openLease", "Opens a lease")
                    .header(LeaseParameters.SECRET_OR_NONE)
                    .answers(
                            Boolean.class,
                            request ->
                                    request.find(LeaseParameters.SECRET_OR_NONE).isPresent()));

    private Map<String, Object> echo(ApiRequest request) {
        request.get(LeaseParameters.SECRET);
        LeaseResources.of(request);
        Map<String, Object> given = new TreeMap<>();
        given.put("number", request.get(LeaseParameters.NUMBER));
        for (ApiParameter<?> parameter : ofBody) {
            request.find(parameter).ifPresent(value -> given.put(parameter.name(), value.toString()));
        }
        return given;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private RouteServer.Answer put(String number, String body, String secret) throws IOException, InterruptedException {
        return server.ask("PUT", "/locks/" + number, body.getBytes(StandardCharsets.UTF_8), "Flom-Lease", secret);
    }

    @Test
    void parsesRequestThatHasAllParameters() throws IOException, InterruptedException {
        String body =
                "resource=pool[5]&mode=PR&quantity=2&name=nightly&lifespan=0&poll=25s&ttl=60s&wait=10m&hold=1.5h&keep=1d";
        assertThat(put("9223372036854775807", body, SECRET).body().toString())
                .isEqualTo("{\"hold\":\"PT1H30M\",\"keep\":\"PT24H\",\"lifespan\":\"PT0S\",\"mode\":\"PR\","
                        + "\"name\":\"nightly\",\"number\":9223372036854775807,\"poll\":\"PT25S\",\"quantity\":\"2\","
                        + "\"resource\":\"pool[5]\",\"ttl\":\"PT1M\",\"wait\":\"PT10M\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | ''                       | resource
            1 | resource=                | resource
            1 | resource=a[5             | resource
            1 | resource=a&kind=mutex    | kind
            1 | resource=&kind=lock      | resource
            1 | resource=a&kind=set      | resource
            1 | resource=a.b-c&kind=set  | resource
            1 | resource=a&kind=semaphore    | resource
            1 | resource=a[0]&kind=semaphore | resource
            1 | resource=[2]&kind=semaphore  | resource
            1 | resource=a&mode=ex       | mode
            1 | resource=a&quantity=0    | quantity
            1 | resource=a&quantity=2147483648 | quantity
            1 | resource=a&name=         | name
            1 | resource=a&priority=-1   | priority
            1 | resource=a&priority=10   | priority
            1 | resource=a&reason=+      | reason
            1 | resource=a&ttl=999ms     | ttl
            1 | resource=a&ttl=86400001ms | ttl
            1 | resource=a&wait=10       | wait
            1 | resource=a&wait=-1s      | wait
            1 | resource=a&wait=         | wait
            1 | resource=a&wait=169h     | wait
            1 | resource=a&hold=0        | hold
            1 | resource=a&hold=8d       | hold
            1 | resource=a&keep=ten      | keep
            1 | resource=a&poll=301s     | poll
            1 | resource=a&lifespan=25d  | lifespan
            0 | resource=a               | number
            x | resource=a               | number
            9223372036854775808 | resource=a | number
            """)
    void reportsWhichParameterIsInvalid(String number, String body, String parameter)
            throws IOException, InterruptedException {
        RouteServer.Answer answer = put(number, body, SECRET);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body().get("parameter").asString()).isEqualTo(parameter);
    }

    @Test
    void acceptsDurationsAtTheirBounds() throws IOException, InterruptedException {
        String ends = "resource=a&ttl=1s&wait=7d&hold=1ms&keep=168h&poll=5m&lifespan=24d&name=" + "x".repeat(100);
        assertThat(put("1", ends, SECRET).status()).isEqualTo(200);
        assertThat(put("1", "resource=a&ttl=24h&wait=0", SECRET).status()).isEqualTo(200);
        assertThat(put("1", "resource=a&wait=8d", SECRET).body().get("allowed").asString())
                .isEqualTo("0 to 7d, with a unit: 500ms, 30s, 10m, 2h, 1d, or forever");
    }

    @ParameterizedTest
    @CsvSource({"element, 100", "group, 100", "reason, 200"})
    void rejectsTextParametersThatAreTooLong(String parameter, int max) throws IOException, InterruptedException {
        String longest = "resource=a&priority=9&" + parameter + "=" + "x".repeat(max);
        assertThat(put("1", longest, SECRET).status()).isEqualTo(200);
        assertThat(put("1", longest + "x", SECRET).body().get("parameter").asString())
                .isEqualTo(parameter);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "123456789012345678901",
                "6f1c1a52 6d1f 4c39 9d3c 0e6c2f1f8a11",
                "{uuid-uuid-uuid-uuid-uuid}"
            })
    void errorDoesNotEchoInvalidSecret(String secret) throws IOException, InterruptedException {
        JsonNode problem = put("1", "resource=a", secret).body();
        assertThat(problem.get("parameter").asString()).isEqualTo("Flom-Lease");
        assertThat(problem.get("value").asString()).isEqualTo(secret.length() + " characters");
    }

    @Test
    void rejectsSecretHeaderThatIsTooLongOrSentTwice() throws IOException, InterruptedException {
        assertThat(put("1", "resource=a", "x".repeat(22)).status()).isEqualTo(200);
        assertThat(put("1", "resource=a", "x".repeat(64)).status()).isEqualTo(200);
        assertThat(put("1", "resource=a", "x".repeat(65)).status()).isEqualTo(400);
        JsonNode twice = server.ask("POST", "/lease", new byte[0], "Flom-Lease", SECRET, "Flom-Lease", SECRET)
                .body();
        assertThat(twice.get("allowed").asString()).isEqualTo("one value");
        assertThat(twice.toString()).doesNotContain(SECRET);
    }

    @Test
    void treatsLeaseSecretHeaderAsOptional() throws IOException, InterruptedException {
        assertThat(server.ask("POST", "/lease", new byte[0]).body().asBoolean()).isFalse();
        assertThat(server.ask("POST", "/lease", new byte[0], "Flom-Lease", SECRET)
                        .body()
                        .asBoolean())
                .isTrue();
    }
}
