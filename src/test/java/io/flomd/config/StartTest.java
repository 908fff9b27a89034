package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.FlomApplication;
import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.DeadlockException;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.engine.EngineObserver;
import io.flomd.observability.BoundedLogging;
import io.flomd.observability.LockServiceHealth;
import io.flomd.observability.LockTraces;
import io.flomd.observability.RequestTraces;
import io.flomd.server.FlomServer;
import io.flomd.server.TestClient;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** Starts the complete server in this JVM, on free loopback ports. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
public class StartTest {
    private static final String NO_HTTP = "--spring.main.web-application-type=none";

    @Test
    void startedServerGrantsLocksAndReportsHealthAndMetrics(CapturedOutput output) throws Exception {
        SystemRequirements.requireInterfaceLo();
        try (ConfigurableApplicationContext context = start()) {
            FlomServer server = context.getBean(FlomServer.class);
            assertThat(get(context, "health/liveness").statusCode()).isEqualTo(200);
            assertThat(get(context, "health/readiness").body())
                    .contains("\"status\":\"UP\"")
                    .contains("\"address\":\"127.0.0.1\"")
                    .contains("\"port\":" + server.port())
                    .contains("\"group\":\"239.255.0.1\"")
                    .contains("\"interfaces\":[\"lo\"")
                    .contains("\"durability\":\"in memory, one node\"");
            try (TestClient client = new TestClient(Objects.requireNonNull(server.address()))) {
                assertThat(client.lock("a")).contains("rc=\"0\"");
                assertThat(get(context, "prometheus").body())
                        .contains("flom_requests_total{mode=\"EX\",outcome=\"granted\",type=\"simple\"} 1.0")
                        .contains("flom_holders{mode=\"EX\",type=\"simple\"} 1.0")
                        .contains("flom_connections{transport=\"tcp\"} 1.0")
                        .contains("flom_discovery_requests_total{outcome=\"answered\"} 0.0")
                        .contains("flom_build_info{");
            }
            assertThat(get(context, "info").body())
                    .containsPattern("\"full\":\"([0-9a-f]{40}|unknown)\"")
                    .containsPattern("\"version\":\"\\d+\\.\\d+\\.\\d+");
            assertThat(get(context, "flomconf").body())
                    .startsWith("[Daemon]/SocketName=''\n[Daemon]/Lifespan=-1\n")
                    .contains("[Network]/TcpKeepaliveProbes=6\n")
                    .endsWith("[TLS]/TlsCheckPeerId=0\n");
            awaitLog(context);
            assertThat(output.getOut().lines().filter(line -> line.contains(" INFO ") || line.contains(" WARN ")))
                    .filteredOn(line -> !line.contains("joined multicast group"))
                    .hasSize(9)
                    .anyMatch(line -> line.contains("read settings from ") && line.endsWith("application.yml"))
                    .anyMatch(line -> line.contains("locks do not survive a restart"))
                    .allMatch(line -> line.length() < 250)
                    .anyMatch(line -> line.contains("limits are sized for a heap of "))
                    .anyMatch(line -> line.endsWith("the console is at http://127.0.0.1:" + httpPort(context) + "/"))
                    .anyMatch(line -> line.endsWith("listening for locks on tcp 127.0.0.1:" + server.port()))
                    .anyMatch(line -> line.endsWith(", multicast group 239.255.0.1"))
                    .anyMatch(line -> line.contains("HTTP on 127.0.0.1 port " + httpPort(context)))
                    .anyMatch(line -> line.endsWith("flom --console --show-url=http://127.0.0.1:" + httpPort(context)))
                    .anyMatch(line -> line.contains("flomd ") && line.contains(" is up after "));
        }
    }

    @Test
    void startsDeadlockDetectionDespiteLazyInitialization() {
        try (ConfigurableApplicationContext context = start(NO_HTTP, "--spring.main.lazy-initialization=true")) {
            assertThat(context.getBeanFactory().getSingletonNames()).contains("deadlockReports");
        }
    }

    @Test
    void answersDiscoveryWhileStandaloneServerIsDraining() throws Exception {
        String port = Integer.toString(FreePorts.one());
        ConfigurableApplicationContext context =
                start(NO_HTTP, "--flom.daemon.multicast-port=" + port, "--flom.server.drain-timeout=1h");
        FlomServer server = context.getBean(FlomServer.class);
        Thread stop = new Thread(context::close, "stop");
        try (TestClient holder = new TestClient(Objects.requireNonNull(server.address()))) {
            holder.lock("a");
            stop.start();
            await().until(server::isDraining);

            CommandRun run = CommandRun.of(
                    "-A", "127.0.0.1", "-P", port, "-I", "1m", "-d", "0", "--without-server=run", "-r", "a", "true");

            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).contains("a server has responded");
        } finally {
            context.close();
            stop.join();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "server.address=0.0.0.0, http://localhost:8080/",
        "server.address=::1, http://[::1]:8080/",
        "server.ssl.bundle=web, https://localhost:8080/",
        "spring.webflux.base-path=/locks, http://localhost:8080/locks/"
    })
    void buildsConsoleUrlFromConfiguredAddressTlsAndBasePath(String setting, String url) {
        String[] pair = setting.split("=", 2);
        assertThat(StartReport.consoleUrl(new MockEnvironment().withProperty(pair[0], pair[1]), 8080))
                .isEqualTo(url);
    }

    @Test
    void breaksDeadlockAndCountsItInMetrics() throws Exception {
        try (ConfigurableApplicationContext context = start()) {
            int port = context.getBean(FlomServer.class).port();
            ClientSettings.Builder settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port));
            try (FlomClient outer = new FlomClient(settings.task("1").build());
                    FlomClient inner = new FlomClient(settings.task("1:2").build())) {
                outer.acquire(LockRequest.of("a"));
                assertThatThrownBy(() -> inner.acquire(LockRequest.of("a"))).isInstanceOf(DeadlockException.class);
            }
            await().until(() ->
                    get(context, "prometheus").body().contains("flom_deadlocks_total{outcome=\"ended\"} 1.0"));
        }
    }

    @Test
    void warnsWhenTracingIsEnabledWithoutATracer(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = start("--flom.tracing.enabled=on")) {
            assertThat(context.getBeanProvider(EngineObserver.class).stream())
                    .hasAtLeastOneElementOfType(LockTraces.class);
            awaitLog(context);
            assertThat(output.getOut())
                    .contains("flom.tracing.enabled is true, but there is no tracer on the class path");
            InetSocketAddress address =
                    Objects.requireNonNull(context.getBean(FlomServer.class).address());
            try (TestClient client = new TestClient(address)) {
                assertThat(client.lock("a")).contains("rc=\"0\"");
            }
            // Closing LockTraces finishes all observations. The observations must not create meters, because separate
            // meters for wait and hold times already exist.
            context.getBean(LockTraces.class).close();
            assertThat(get(context, "prometheus").body())
                    .contains("flom_limits_allowed{limit=\"max-traced-locks\"} 2000.0")
                    .doesNotContain("flom_lock_");
        }
    }

    @Test
    void isLiveButNotReadyWhileLockServerIsStopped() throws Exception {
        try (ConfigurableApplicationContext context = start()) {
            context.getBean(FlomServer.class).stop();
            assertThat(get(context, "health/readiness").statusCode()).isEqualTo(503);
            assertThat(get(context, "health/liveness").statusCode()).isEqualTo(200);
            context.getBean(FlomServer.class).start();
            assertThat(get(context, "health/readiness").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--flom.discovery.enabled=false", "--flom.daemon.multicast-address= "})
    void serverReportsReadyEvenWhenDiscoveryIsDisabled(String argument, CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = start(argument)) {
            assertThat(get(context, "health/readiness").body())
                    .contains("\"discovery\":\"off\"")
                    .contains("\"status\":\"UP\"");
            awaitLog(context);
            assertThat(output).doesNotContain("ulticast");
        }
    }

    @Test
    void servesLocksWithoutHttpOrTracing(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start(NO_HTTP)) {
            assertThat(context.getBeanProvider(EngineObserver.class).stream())
                    .isNotEmpty()
                    .doesNotHaveAnyElementsOfTypes(LockTraces.class);
            assertThat(context.getBeanProvider(RequestTraces.class).getIfAvailable())
                    .isNull();
            FlomServer server = context.getBean(FlomServer.class);
            try (TestClient client = new TestClient(Objects.requireNonNull(server.address()))) {
                assertThat(client.lock("a")).contains("rc=\"0\"");
            }
            awaitLog(context);
            assertThat(output).contains("listening for locks").doesNotContain("HTTP");
        }
    }

    @Test
    void warnsWhenListeningOnAllAddressesWithoutTlsOrAccessRules(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start(NO_HTTP, "--flom.daemon.unicast-address=0.0.0.0")) {
            awaitLog(context);
            assertThat(output.getOut().lines().filter(line -> line.contains(" WARN ")))
                    .hasSize(2)
                    .anyMatch(line -> line.contains("listening on all addresses of this host without TLS")
                            && line.contains(
                                    "port " + context.getBean(FlomServer.class).port()))
                    .anyMatch(line -> line.contains("without access rules"));
        }
    }

    @Test
    void idleServerExitsAfterConfiguredTimeout() {
        try (ConfigurableApplicationContext context = start(NO_HTTP, "--flom.daemon.lifespan=300")) {
            await().atMost(Duration.ofSeconds(60)).until(() -> !context.isActive());
        }
    }

    @Test
    void escapesClientInputSoThatItCannotForgeLogLines(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start(NO_HTTP, "--flom.access.rules=deny what=shutdown")) {
            FlomServer server = context.getBean(FlomServer.class);
            String forged = "a&#10;2026-01-01T00:00:00.000Z ERROR forged &#13;&#27;[2J\u009b31m\u202e";
            try (TestClient client = new TestClient(Objects.requireNonNull(server.address()))) {
                client.send(TestClient.HEADER + "<msg level=\"3\" verb=\"5\" step=\"8\"><session peerid=\"" + forged
                        + "\"/><shutdown immediate=\"1\"/></msg>");
                assertThat(client.receive()).contains("rc=\"-14\"");
                assertThat(client.isClosedByPeer()).isTrue();
            }
            try (TestClient client = new TestClient(Objects.requireNonNull(server.address()))) {
                client.lock("other");
                client.unlock("/a\r\u001b[2J");
                assertThat(client.isClosedByPeer()).isTrue();
            }
            awaitLog(context);
            assertThat(output)
                    .contains("(peer ID a\\n2026-01-01T00:00:00.000Z ERROR forged \\r\\u001b[2J\\u009b31m\\u202e)")
                    .contains("unlock /a\\r\\u001b[2J");
            assertThat(output.getOut().lines()).noneMatch(line -> line.startsWith("2026-01-01T00:00:00.000Z ERROR"));
            assertThat(output.getOut()).doesNotContain("\u001b", "\u009b", "\u202e", "\r");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void exitsOnShutdownMessageOfItsOwnUser(int immediate) {
        try (ConfigurableApplicationContext context = start(NO_HTTP)) {
            FlomServer server = context.getBean(FlomServer.class);
            try (TestClient client = new TestClient(Objects.requireNonNull(server.address()))) {
                client.send(TestClient.HEADER + "<msg level=\"3\" verb=\"5\" step=\"8\"><session peerid=\"x\"/>"
                        + "<shutdown immediate=\"" + immediate + "\"/></msg>");
                assertThat(client.isClosedByPeer()).isTrue();
            }
            await().atMost(Duration.ofSeconds(60)).until(() -> !context.isActive());
        }
    }

    @Test
    void explainsThatTheLockPortIsInUse(CapturedOutput output) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> start(
                            "--flom.cluster.storage=memory", "--flom.daemon.unicast-port=" + taken.getLocalPort()))
                    .isNotNull();
            assertThat(output)
                    .contains("cannot listen on 127.0.0.1 port " + taken.getLocalPort() + ": the port is in use")
                    .doesNotContain("\tat ")
                    .doesNotContain("WARN");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "management.server"})
    void explainsThatTheHttpPortIsInUse(String http, CapturedOutput output) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> start("--" + http + ".port=" + port)).isNotNull();
            assertThat(output)
                    .containsPattern("cannot listen for HTTP on .* port " + port
                            + ": the port is in use; stop the other server or set " + http + ".port")
                    .doesNotContain("\tat ");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "server, port, 65536, invalid port; set server.port to a number from 0 to 65535",
        "management.server, port, 65536, invalid port; set management.server.port to a number from 0 to 65535",
        "server, address, 192.0.2.1, this host has no such address; set server.address to one of its addresses",
    })
    void explainsInvalidHttpPortOrAddress(String http, String key, String value, String why, CapturedOutput output) {
        assertThatThrownBy(() -> start("--" + http + "." + key + "=" + value)).isNotNull();
        assertThat(output)
                .containsPattern("cannot listen for HTTP on .*" + value + ".*: " + why)
                .doesNotContain("\tat ");
    }

    @ParameterizedTest
    @CsvSource({
        "certificate, missing.pem, no trust material is configured",
        "certificate-private-key, missing.pem, no trust material is configured",
        "key-store, missing.p12, Could not load store from 'missing.p12'",
        "bundle, missing, SSL bundle name 'missing' cannot be found",
    })
    void explainsStartupFailureWhenHttpsCertificateOrKeyIsMissing(
            String key, String value, String why, CapturedOutput output) {
        assertThatThrownBy(() -> start("--server.ssl." + key + "=" + value)).isNotNull();
        assertThat(output)
                .contains("cannot set up HTTPS: ")
                .contains(why)
                .contains("server.ssl must specify a certificate and its certificate-private-key")
                .doesNotContain("\tat ");
    }

    @Test
    void warnsAboutMissingTokenFileAtStartup(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start("--flom.admin.operator-token-file=missing-token")) {
            assertThat(context.isRunning()).isTrue();
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> output.getOut().contains("missing-token contains no valid operator token: "));
        }
    }

    @ParameterizedTest
    @CsvSource({"500ms, true", "999ms, true", "1s, false"})
    void warnsWhenMaxTtlIsBelowMinTtl(String longest, boolean isNamed, CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = start(NO_HTTP, "--flom.lease.max-ttl=" + longest)) {
            awaitLog(context);
            assertThat(output.getOut()
                            .contains("no client can open a lease: the minimum TTL, 1000 ms (flom.lease.min-ttl)"))
                    .isEqualTo(isNamed);
        }
    }

    @Test
    void explainsThatTheNetworkInterfaceDoesNotExist(CapturedOutput output) {
        try (ConfigurableApplicationContext context = start("--flom.network.network-interface=nope0")) {
            awaitLog(context);
            assertThat(context.getBean(LockServiceHealth.class).status().isReady())
                    .isFalse();
        }
        assertThat(output)
                .contains("flom.network.network-interface = nope0: 239.255.0.1 cannot be joined on it")
                .doesNotContain("\tat ");
    }

    /** If a duration has no unit, Spring assumes milliseconds for some settings and seconds for others. */
    @ParameterizedTest
    @CsvSource({
        "spring.lifecycle.timeout-per-shutdown-phase, 20000",
        "spring.lifecycle.timeoutPerShutdownPhase, ${five:5000}",
        "management.prometheus.metrics.export.step, 60"
    })
    void rejectsDurationWithoutUnitInSpringSettings(String key, String value, CapturedOutput output) {
        assertThatThrownBy(() -> start("--" + key + "=" + value)).isNotNull();
        assertThat(output)
                .contains(value)
                .contains("commandLineArgs")
                .contains("a duration requires a unit (ns, us, ms, s, m, h or d), as in 10s")
                .doesNotContain("\tat ");
    }

    @Test
    void failedStartupExitsWithStatusOne() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                "-XX:TieredStopAtLevel=1",
                FlomApplication.class.getName(),
                "--flom.daemon.unicast-prot=1"));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(1);
        } finally {
            process.destroyForcibly();
        }
    }

    public static ConfigurableApplicationContext start(String... arguments) {
        // Add a default only if the argument is absent, because Spring joins the values of a repeated argument.
        List<String> all = new ArrayList<>(List.of(arguments));
        for (String port : List.of("--flom.daemon.unicast-port=", "--flom.daemon.multicast-port=", "--server.port=")) {
            if (all.stream().noneMatch(argument -> argument.startsWith(port))) {
                all.add(port + "0");
            }
        }
        return new SpringApplication(FlomApplication.class).run(all.toArray(String[]::new));
    }

    @Test
    void rejectsHttpRequestWithUnknownHostName() throws Exception {
        try (ConfigurableApplicationContext context =
                start("--flom.http.allowed-hosts=flomd.locking.svc,locks.example.", "--management.server.port=0")) {
            for (String port : List.of("local.server.port", "local.management.port")) {
                String get = port.equals("local.server.port") ? "GET /" : "GET /actuator/health";
                for (String host : List.of(
                        "127.0.0.1",
                        "LOCALHOST:8080",
                        "[::1]:8080",
                        "10.1.2.3:8080",
                        "flomd.locking.svc",
                        "Locks.Example")) {
                    assertThat(answer(context, port, get, host)).as(port + host).startsWith("HTTP/1.1 200 ");
                    assertThat(answer(context, port, get, host.replaceFirst("(:8080)?$", ".$1")))
                            .as("complete name " + host)
                            .startsWith(host.startsWith("[") ? "HTTP/1.1 4" : "HTTP/1.1 200 ");
                }
                for (String host :
                        List.of("evil.example", "127.0.0.1.evil.example:8080", "flomd.locking.svc.evil.example")) {
                    assertThat(answer(context, port, get, host))
                            .startsWith("HTTP/1.1 421 ")
                            .contains("Host = " + host + ": unknown host name. This server accepts IP addresses, ")
                            .contains("flomd.locking.svc", "flom.http.allowed-hosts");
                }
            }
            assertThat(context.getBean(MeterRegistry.class)
                            .get("flom.http.refused")
                            .tag("reason", "unknown-host")
                            .counter()
                            .count())
                    .isGreaterThanOrEqualTo(6);
        }
    }

    @Test
    void malformedRequestsNeverCauseServerErrors(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = start()) {
            String port = "local.server.port";
            for (String path :
                    List.of("/locks", "/locks/a", "/actuator/health", "/none", "/%0aX", "/locks?%", "/%e2%80%ae")) {
                for (String accept : List.of(
                        "x",
                        ";",
                        "text/plain;q=2",
                        "text/html",
                        "a/b,".repeat(50) + "*/*",
                        "text/plain,".repeat(500))) {
                    assertThat(answer(context, port, "GET " + path, "localhost\r\nAccept: " + accept))
                            .as(path + " " + accept)
                            .matches("(?s)HTTP/1.1 (200|40[046]) .*");
                }
            }
            for (String part : List.of("x", "x/y", "x/y/z", "x//y", "../flomconf", "readiness/x/y", "flom/x/y")) {
                assertThat(answer(context, port, "GET /actuator/health/" + part, "localhost"))
                        .as(part)
                        .startsWith("HTTP/1.1 404 ");
            }
            for (String method : List.of("HEAD", "OPTIONS", "POST", "TRACE", "FOO", "get", "CONNECT")) {
                assertThat(answer(context, port, method + " /locks", "localhost"))
                        .matches("(?s)HTTP/1.1 (20[04]|405) .*");
            }
            awaitLog(context);
            assertThat(output.getOut()).doesNotContain(" ERROR ", "\tat ");
        }
    }

    private static String answer(ConfigurableApplicationContext context, String port, String target, String host)
            throws IOException {
        return ask(context, port, target + " HTTP/1.1", "Host: " + host);
    }

    /**
     * Sends a raw request, which Java's HTTP client might refuse to send, and returns the complete response.
     *
     * @param port the name of the property that holds the port number
     */
    static String ask(ConfigurableApplicationContext context, String port, String... lines) throws IOException {
        int number = Integer.parseInt(context.getEnvironment().getRequiredProperty(port));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), number)) {
            socket.setSoTimeout(60_000);
            String request = String.join("\r\n", lines) + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static void awaitLog(ConfigurableApplicationContext context) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> context.getBean(BoundedLogging.class).awaitWritten(1000));
    }

    private static HttpResponse<String> get(ConfigurableApplicationContext context, String endpoint) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + httpPort(context) + "/actuator/" + endpoint);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String httpPort(ConfigurableApplicationContext context) {
        return Objects.requireNonNull(context.getEnvironment().getProperty("local.server.port"));
    }
}
