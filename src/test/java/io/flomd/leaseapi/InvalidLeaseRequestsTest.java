package io.flomd.leaseapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.admin.api.ApiServer;
import io.flomd.admin.api.ApiServer.Answer;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiRoute;
import java.io.IOException;
import java.net.Socket;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that an invalid request is refused with an error that names the invalid parameter. The request must have no
 * effect and must not disturb other clients.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class InvalidLeaseRequestsTest {
    private static final String LOCK = "/locks/1";

    private final ApiServer server = new ApiServer();
    private final String other = UUID.randomUUID().toString();
    private final String secret = UUID.randomUUID().toString();
    private Answer held = new Answer(0, null, null);

    @BeforeAll
    void lockForOtherClient() {
        held = server.askLease(other, "PUT", LOCK, "ttl=1h&resource=/other");
    }

    @AfterEach
    void checkThatOtherClientIsUnaffected() {
        assertThat(server.askLease(other, "PUT", LOCK, "resource=/other").body())
                .isEqualTo(held.body());
        assertThat(server.server.engine.counts().leases()).isEqualTo(1);
    }

    @AfterAll
    void close() {
        server.close();
    }

    private void assertNames(String parameter, Answer answer) {
        assertThat(answer.status()).as(answer.body().toString()).isEqualTo(400);
        assertThat(answer.body().get("type").asString()).isEqualTo("urn:flomd:problem:bad-parameter");
        assertThat(answer.body().get("parameter").asString()).isEqualTo(parameter);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "resource",
                "mode",
                "quantity",
                "element",
                "priority",
                "group",
                "reason",
                "wait",
                "hold",
                "keep",
                "lifespan",
                "poll",
                "ttl",
                "name",
                "under",
                "kind",
                "owner"
            })
    void rejectsInvalidValuesOfEachParameter(String parameter) {
        String others = parameter.equals("resource") ? "" : "resource=/a&";
        others += parameter.equals("ttl") ? "" : "ttl=1m&";
        for (String wrong : new String[] {
            parameter + "=1s&" + parameter + "=1s",
            parameter + "=",
            parameter,
            parameter + "=" + "9".repeat(ApiParameter.MAX_TEXT) + "[",
            parameter + "=%E9",
            parameter + "=%",
        }) {
            assertNames(parameter, server.askLease(secret, "PUT", LOCK, others + wrong));
        }
        String resource = parameter.equals("resource") ? "" : "\"resource\":\"/a\",";
        for (String wrong : new String[] {"[[\"1s\"]]", "{\"is\":\"1s\"}", "\"\""}) {
            assertNames(
                    parameter,
                    server.askLease(secret, "PUT", LOCK, "{" + resource + "\"" + parameter + "\":" + wrong + "}"));
        }
    }

    @Test
    void coversEveryAcquireParameterWithTestCases() throws NoSuchMethodException {
        assertThat(server.table().stream()
                        .filter(route -> route.id.equals("acquireLeaseLock"))
                        .flatMap(route -> route.parameters(ApiRoute.Location.BODY).stream())
                        .map(ApiParameter::name))
                .containsExactly(InvalidLeaseRequestsTest.class
                        .getDeclaredMethod("rejectsInvalidValuesOfEachParameter", String.class)
                        .getAnnotation(ValueSource.class)
                        .strings());
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, '', ttl=5m, ttl",
        "DELETE, '', ttl=5m, ttl",
        "DELETE, /locks/1, resource=/a, resource",
        "POST, '', resource=/a, resource",
        "POST, '', ttl=1, ttl",
        "PUT, /locks/0, resource=/a, number",
        "PUT, /locks/x, resource=/a, number",
        "PUT, /locks/9223372036854775808, resource=/a, number",
        "DELETE, /locks/-1, '', number",
        "PUT, /locks/1?resource=/a, '', resource",
        "GET, ?ttl=5m, '', ttl",
        "GET, /events?ttl=5m, '', ttl",
    })
    void rejectsUnknownParameters(String method, String path, String form, String parameter) {
        assertNames(parameter, server.askLease(secret, method, path, form));
    }

    @ParameterizedTest
    @CsvSource({"POST, /locks/1", "GET, /locks/1", "PATCH, ''", "PUT, /events"})
    void unsupportedMethodReturns405WithAllowHeader(String method, String path) {
        Answer answer = server.askLease(secret, method, path, "");
        assertThat(answer.status()).isEqualTo(405);
        assertThat(answer.header("Allow")).isNotEmpty().doesNotContain(method);
    }

    @Test
    void grantsNoLockWhenRequestBodyIsTruncated() throws IOException {
        String form = "ttl=1h&resource=/cut";
        try (Socket socket = server.beginToAskLease(secret, "PUT", LOCK, form, form.length() + 1)) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes()).isNotNull();
        }
        await().untilAsserted(() -> assertThat(server.leases.open).isEmpty());
        assertThat(server.grants).hasValue(1);
    }
}
