package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests requests that arrive on loopback without a token, either from local programs or through a local proxy. */
@ExtendWith(OutputCaptureExtension.class)
class LoopbackTrustTest {
    private static final String WARNING = "may come from a proxy";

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
    void warnsOnceWhenLocalRequestsLookProxied(String request, CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext context = StartTest.start("--flom.http.allowed-hosts=locks.example")) {
            assertThat(status(context, "GET /api/v1/resources HTTP/1.1", "Host: localhost:8080"))
                    .isEqualTo(200);
            assertThat(output).doesNotContain(WARNING);
            for (int i = 0; i < 2; i++) {
                String[] parts = request.split("\\|");
                assertThat(status(context, "GET /api/v1/resources " + parts[0], parts[1]))
                        .isEqualTo(200);
            }
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).contains("flom.admin.trust-loopback=false"));
        assertThat(output.toString().split(WARNING, -1)).hasSize(2);
    }

    @Test
    void doesNotTrustLocalRequestWithForwardingHeader(CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext context = StartTest.start()) {
            assertThat(status(context, "GET /locks HTTP/1.1", "Host: localhost", "X-Forwarded-For: 192.0.2.7"))
                    .isEqualTo(401);
            // Another thread writes the log output.
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(output).contains(WARNING));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"framework", "native"})
    void takesClientAddressFromEitherForwardingHeader(String strategy, CapturedOutput output) throws IOException {
        try (ConfigurableApplicationContext context =
                StartTest.start("--server.forward-headers-strategy=" + strategy)) {
            for (String header : List.of("Forwarded: for=192.0.2.7", "X-Forwarded-For: 192.0.2.7")) {
                assertThat(status(context, "GET /locks HTTP/1.1", "Host: localhost", header))
                        .as(header)
                        .isEqualTo(401);
            }
        }
        // Only a request that still has the proxy's address causes this warning.
        assertThat(output).doesNotContain(WARNING);
    }

    private static int status(ConfigurableApplicationContext context, String... lines) throws IOException {
        return Integer.parseInt(
                StartTest.ask(context, "local.server.port", lines).split(" ")[1]);
    }
}
