package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.ClientToken;
import io.flomd.client.FlomClient;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.config.settings.TlsProperties;
import io.flomd.observability.Meters;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

@Tag("slow")
class PlaintextTransitionTest {
    private static final LockRequest JOB = LockRequest.of("/job").notWaiting();

    @TempDir
    private Path folder;

    private static FlomClient client(SecuredServer server, String token) {
        return new FlomClient(ClientSettings.builder(server.address())
                .clientToken(token == null ? null : ClientToken.of(server.authority, token))
                .program(token == null ? "plain.sh" : "secured.sh")
                .tryTimeout(SecuredServer.LIMIT)
                .build());
    }

    @Test
    void servesBothKindsOfClientAndListsThoseWithoutTls() throws Exception {
        try (SecuredServer server = new SecuredServer(folder, "--flom.tls.allow-plaintext=locks, http");
                FlomClient secured = client(server, SecuredServer.TOKEN);
                FlomClient wrong = client(server, "wrong-token-0123456789")) {
            try (FlomClient plain = client(server, null)) {
                plain.acquire(JOB);
                assertThatThrownBy(() -> secured.acquire(JOB)).isInstanceOf(LockNotAcquiredException.class);
                assertThatThrownBy(() -> wrong.acquire(JOB)).hasMessageContaining("rejected the token");
                assertThat(server.get("https", "/actuator/unsecured"))
                        .matches("connected +locks 127.0.0.1 \\S+ plain.sh\n");
            }
            assertThat(server.get("http", "/actuator/prometheus")).contains("flom_tls_plaintext_allowed 1");
            assertThat(server.get("http", "/actuator/health")).contains("\"plaintextAllowed\":[\"locks\",\"http\"]");
            await().atMost(SecuredServer.LIMIT)
                    .untilAsserted(() -> assertThat(server.get("https", "/actuator/unsecured"))
                            .matches("\\S+Z locks .* plain.sh\nconnected +http 127.0.0.1 Java-http-client.*\n"));
        }
    }

    @Test
    void keepsLockPortClosedAndRolesRequiredIfOnlyHttpIsAllowed() throws Exception {
        try (SecuredServer server = new SecuredServer(
                        folder, "--flom.tls.allow-plaintext=http", "--flom.admin.trust-loopback=false");
                FlomClient plain = client(server, null)) {
            assertThatThrownBy(() -> plain.acquire(JOB)).hasMessageContaining("TLS");
            assertThat(server.send("POST", server.url("http") + "/api/v1/lease", "", "")
                            .statusCode())
                    .isEqualTo(401);
            assertThat(server.status("GET", "/actuator/unsecured", "", "")).isEqualTo(401);
        }
    }

    @Test
    void keepsHttpClosedAndLimitsSilentClientsIfOnlyLocksAreAllowed() throws Exception {
        try (SecuredServer server = new SecuredServer(
                        folder, "--flom.tls.allow-plaintext=locks", "--flom.server.first-message-timeout=1s");
                Socket silent = new Socket("localhost", server.address().port())) {
            assertThatThrownBy(() -> server.get("http", "/actuator/health")).isInstanceOf(IOException.class);
            silent.setSoTimeout((int) SecuredServer.LIMIT.toMillis());
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource({"server.http2.enabled, true", "server.ssl.client-auth, need"})
    void refusesHttpSettingsThatConflictWithPlainText(String key, String value) {
        TlsProperties tls =
                new TlsProperties("", "", "", false, "locks", "token", Duration.ofSeconds(5), List.of("http"));

        assertThatThrownBy(() -> ServerTls.checkPlaintextHttp(tls, new MockEnvironment().withProperty(key, value)))
                .hasMessageContaining(key);
    }

    @Test
    void dropsOldestClientAboveLimitAndEscapesNames() {
        UnsecuredClients clients = new UnsecuredClients(new Meters(new SimpleMeterRegistry()), Clock.systemUTC());
        for (int i = 0; i < UnsecuredClients.MAX_CLIENTS; i++) {
            clients.onConnected("locks", InetAddress.getLoopbackAddress(), "job" + i + "[7]")
                    .run();
        }
        assertThat(clients.text()).contains("job0\n");

        clients.onConnected("http", InetAddress.getLoopbackAddress(), "two\nlines")
                .run();

        assertThat(clients.text()).doesNotContain("job0\n").hasLineCount(UnsecuredClients.MAX_CLIENTS);
    }
}
