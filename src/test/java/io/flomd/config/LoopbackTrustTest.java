package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests requests that arrive on loopback without a token, either from local programs or through a local proxy. */
class LoopbackTrustTest {
    @Test
    void requiresTokenFromLocalClientsWhenLoopbackIsNotTrusted() throws IOException {
        try (ConfigurableApplicationContext context = StartTest.start("--flom.admin.trust-loopback=false")) {
            assertThat(status(context, "GET /api/v1/resources HTTP/1.1", "Host: localhost"))
                    .isEqualTo(401);
            assertThat(status(context, "GET /locks HTTP/1.1", "Host: localhost"))
                    .isEqualTo(401);
            assertThat(status(context, "POST /api/v1/lease HTTP/1.1", "Host: localhost", "Content-Length: 0"))
                    .isEqualTo(401);
            assertThat(status(context, "GET /actuator/health HTTP/1.1", "Host: localhost"))
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"HTTP/1.0|Host: 127.0.0.1:8080", "HTTP/1.1|Host: 192.0.2.7:8190", "HTTP/1.1|Host: locks.example"
            })
    void requiresTokenWhenLocalRequestLooksProxied(String request) throws IOException {
        try (ConfigurableApplicationContext context = StartTest.start("--flom.http.allowed-hosts=locks.example")) {
            assertThat(status(context, "GET /api/v1/resources HTTP/1.1", "Host: localhost:8080"))
                    .isEqualTo(200);
            String[] parts = request.split("\\|");
            for (String path : List.of("/api/v1/resources", "/locks")) {
                assertThat(StartTest.ask(context, "local.server.port", "GET " + path + " " + parts[0], parts[1]))
                        .contains(" 401 ", "seems to come from a proxy");
            }
            assertThat(status(context, "GET /actuator/health " + parts[0], parts[1]))
                    .isEqualTo(200);
        }
    }

    @Test
    void doesNotTrustLocalRequestWithForwardingHeader() throws IOException {
        try (ConfigurableApplicationContext context = StartTest.start()) {
            assertThat(status(context, "GET /locks HTTP/1.1", "Host: localhost", "X-Forwarded-For: 192.0.2.7"))
                    .isEqualTo(401);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"framework", "native"})
    void takesClientAddressFromEitherForwardingHeader(String strategy) throws IOException {
        try (ConfigurableApplicationContext context =
                StartTest.start("--server.forward-headers-strategy=" + strategy)) {
            for (String header : List.of("Forwarded: for=192.0.2.7", "X-Forwarded-For: 192.0.2.7")) {
                assertThat(status(context, "GET /locks HTTP/1.1", "Host: localhost", header))
                        .as(header)
                        .isEqualTo(401);
            }
        }
    }

    private static int status(ConfigurableApplicationContext context, String... lines) throws IOException {
        return Integer.parseInt(
                StartTest.ask(context, "local.server.port", lines).split(" ")[1]);
    }
}
