package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.engine.LockEngine;
import io.flomd.engine.LockSession;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.SessionInfo;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.springframework.context.ConfigurableApplicationContext;

/** Tries common web attacks against a complete server. An X-Forwarded-For header simulates a remote client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpAttacksTest {
    private static final String TOKEN = "operator-token-of-tests";
    private static final String ELSEWHERE = "X-Forwarded-For: 192.0.2.7\r\n";
    private static final String OPERATOR = "Authorization: Bearer " + TOKEN + "\r\n";
    private static final String SCRIPT = "<script>alert(1)</script>";

    private ConfigurableApplicationContext context;
    private LockSession session;

    @BeforeAll
    void start() {
        context = StartTest.start(
                "--flom.http.idle-timeout=2s",
                "--flom.admin.max-event-streams=2",
                "--flom.admin.max-wrong-tokens=3",
                "--spring.main.cloud-platform=kubernetes",
                "--flom.admin.operator-token=" + TOKEN);
        LockEngine engine = context.getBean(LockEngine.class);
        session = Objects.requireNonNull(
                engine.open(new SessionInfo("tcp", "192.0.2.1:1", SCRIPT, null, SCRIPT, 0), effect -> {}));
        for (String name : List.of("held", "/" + SCRIPT.replace('/', '|'))) {
            session.acquire(new AcquireRequest(ResourceName.of(name), LockMode.EX, 0, true, true, 0));
        }
    }

    @AfterAll
    void stop() {
        context.close();
    }

    private Socket connect() throws IOException {
        int port = Integer.parseInt(context.getEnvironment().getRequiredProperty("local.server.port"));
        Socket socket = new Socket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Sends a request line and headers, and returns the complete response. */
    private String ask(String line, String headers) throws IOException {
        try (Socket socket = connect()) {
            String host = headers.contains("Host:") ? "" : "Host: localhost\r\n";
            String request = line + " HTTP/1.1\r\n" + host + headers + "Connection: close\r\n\r\n";
            try {
                socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            } catch (SocketException refused) {
                // The server responded and closed the connection before the whole request was sent.
            }
            return readUntilClosed(socket.getInputStream());
        }
    }

    @Test
    void rejectsDnsRebinding() throws IOException {
        for (String path : List.of("/api/v1/resources", "/api/v1/info", "/locks", "/")) {
            assertThat(ask("GET " + path, "Host: evil.example\r\n"))
                    .startsWith("HTTP/1.1 421 ")
                    .doesNotContain("held");
        }
    }

    @Test
    void rejectsCrossSiteRequests() throws IOException {
        String site = "Origin: https://evil.example\r\nCookie: token=" + TOKEN + "\r\nSec-Fetch-Site: cross-site\r\n";
        assertThat(ask("DELETE /api/v1/sessions/" + session.id() + "?reason=x", site))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask("POST /api/v1/sessions/" + session.id() + "?reason=x", site))
                .startsWith("HTTP/1.1 403 ");
        assertThat(ask("OPTIONS /api/v1/resources", site + "Access-Control-Request-Method: DELETE\r\n"))
                .doesNotContain("Access-Control-Allow");
        assertThat(ask("GET /api/v1/resources", site)).doesNotContain("Access-Control-Allow");
    }

    @Test
    void setsHeadersThatPreventFramingCachingAndScriptInjection() throws IOException {
        for (String path : List.of("/api/v1/resources", "/api/v1/sessions/" + session.id(), "/locks")) {
            assertThat(ask("GET " + path, ""))
                    .contains("\r\nX-Frame-Options: DENY\r\n", "frame-ancestors 'none'", "default-src 'none'")
                    .contains("\r\nX-Content-Type-Options: nosniff\r\n", "\r\nContent-Type: application/json\r\n")
                    .contains("\r\nCache-Control: no-store\r\n")
                    .doesNotContain("Set-Cookie", "ETag");
        }
        assertThat(ask("GET /api/v1/resources/" + SCRIPT, "")).doesNotContain("text/html");
    }

    @Test
    void tagsRequestMeterWithRouteTemplateInsteadOfPath() throws IOException {
        ask("DELETE /api/v1/lease/locks/4711", "");

        await().untilAsserted(() -> assertThat(ask("GET /actuator/prometheus", ""))
                .contains("uri=\"/api/v1/lease/locks/{number}\"")
                .doesNotContain("locks/4711"));
    }

    @Test
    void preventsResponseHeaderInjection() throws IOException {
        for (String path : List.of(
                "/api/v1/resources/%0d%0aX-Evil:%201",
                "/api/v1/resources?prefix=%0d%0aX-Evil:%201",
                "/%0d%0aX-Evil:%201",
                "/api/v1/locks/1?reason=%0d%0aX-Evil:%201")) {
            String answer = ask("GET " + path, "");
            assertThat(answer.substring(0, answer.indexOf("\r\n\r\n"))).doesNotContain("X-Evil");
        }
    }

    @Test
    void pathTraversalDoesNotBypassAuthentication() throws IOException {
        for (String path : List.of(
                "/locks/",
                "/locks;x=1",
                "//locks",
                "/./locks",
                "/x/../locks",
                "/%6cocks",
                "/locks/held",
                "/actuator/health/../flomconf",
                "/actuator/health/%2e%2e/flomconf",
                "/actuator/health/..;/flomconf",
                "/actuator/flomconf/",
                "/actuator/flomconf;x",
                "/actuator/%66lomconf",
                "/actuator/locks",
                "/api/v1/resources/",
                "/api/v1/resources;x",
                "/api/v1//resources",
                "/api/v1/info/../resources",
                "/../../etc/passwd",
                "/console/..%2f..%2fapplication.yml",
                "/application.yml")) {
            assertThat(ask("GET " + path, ELSEWHERE))
                    .as(path)
                    .doesNotStartWith("HTTP/1.1 2")
                    .doesNotContain("unicast", "192.0.2.1", "root:");
        }
    }

    @Test
    void rejectsOversizedOrStalledRequests() throws IOException {
        try (Socket socket = connect()) {
            String head = "DELETE /api/v1/locks/1?reason=x HTTP/1.1\r\nHost: localhost\r\n" + OPERATOR
                    + "Content-Length: 1000000000000\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            // The server responds without waiting for the body, and later closes the idle connection.
            String answer = readUntilClosed(socket.getInputStream());
            assertThat(answer).startsWith("HTTP/1.1 4");
        }
        assertThat(ask("GET /api/v1/resources?prefix=" + "x".repeat(5_000), "")).startsWith("HTTP/1.1 4");
        // Closing a socket with unread data can reset the connection, so the response may be lost.
        assertThat(ask("GET /api/v1/resources", "X-Long: " + "x".repeat(100_000) + "\r\n"))
                .matches("(?s)(HTTP/1.1 4.*)?");
    }

    private static String readUntilClosed(InputStream in) {
        StringBuilder text = new StringBuilder();
        try {
            for (int next = in.read(); next >= 0; next = in.read()) {
                text.append((char) next);
            }
        } catch (IOException reset) {
            // A reset also marks the end of the response.
        }
        return text.toString();
    }

    @Test
    void refusesTooManyEventStreamsButStillServesOtherRequests() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 2; i++) {
                Socket socket = connect();
                sockets.add(socket);
                socket.getOutputStream()
                        .write("GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            }
            assertThat(ask("GET /api/v1/events", ""))
                    .startsWith("HTTP/1.1 503 ")
                    .contains("flom.admin.max-event-streams")
                    .containsIgnoringCase("retry-after: 1");
            assertThat(ask("GET /api/v1/resources", "")).startsWith("HTTP/1.1 200 ");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void freesEventStreamSlotsWhenClientsDisconnect() throws IOException {
        for (int i = 0; i < 500; i++) {
            try (Socket socket = connect()) {
                socket.setSoLinger(true, 0);
                socket.getOutputStream()
                        .write("GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
            }
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            try (Socket socket = connect()) {
                socket.getOutputStream()
                        .write("GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII)
                        .equals("HTTP/1.1 200");
            }
        });
    }

    @Test
    void neverRedirectsToAnotherSite() throws IOException {
        for (String path :
                List.of("//evil.example/..", "/%2f%2fevil.example", "/\\evil.example", "/?next=//evil.example")) {
            assertThat(ask("GET " + path, "").toLowerCase(Locale.ROOT))
                    .doesNotContain("\r\nlocation:")
                    .doesNotStartWith("http/1.1 3");
        }
    }

    /**
     * This test runs last, because after the wrong guesses the server delays all token checks for this client address.
     */
    @Test
    @Order(Integer.MAX_VALUE)
    void throttlesTokenGuessingDespiteForgedForwardingHeaders() throws IOException {
        for (int i = 0; i < 3; i++) {
            String named = "X-Forwarded-For: 192.0.2." + i + "\r\n";
            assertThat(ask("GET /api/v1/info", named + "Authorization: Bearer guess-" + i + "\r\n"))
                    .startsWith("HTTP/1.1 401 ");
        }
        assertThat(ask("GET /api/v1/info", "Authorization: Bearer guess-3\r\n")).startsWith("HTTP/1.1 429 ");
        assertThat(ask("GET /api/v1/info", OPERATOR)).startsWith("HTTP/1.1 200 ");
        assertThat(ask("GET /api/v1/info", "")).startsWith("HTTP/1.1 200 ");
    }
}
