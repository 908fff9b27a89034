package io.flomd.chart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.config.settings.FlomProperties;
import io.flomd.config.settings.ServerProperties;
import io.flomd.observability.LockServiceHealth;
import io.flomd.server.FlomServer;
import io.flomd.testing.SystemRequirements;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** Starts a real server with the configuration that the chart renders. */
@ExtendWith(OutputCaptureExtension.class)
class ChartConfigTest {
    @TempDir
    private Path directory;

    @Test
    void defaultChartListensOnAllAddressesAndDisablesDiscovery(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = ChartService.start(Chart.render(Chart.DEFAULT), directory)) {
            assertThat(Objects.requireNonNull(context.getBean(FlomServer.class).address())
                            .getAddress()
                            .isAnyLocalAddress())
                    .isTrue();
            assertThat(output).contains("HTTP on 0.0.0.0 port").doesNotContain("ulticast");
            Environment environment = context.getEnvironment();
            assertThat(environment.getProperty("flom.discovery.enabled")).isEqualTo("false");
            assertThat(environment.getProperty("spring.lifecycle.timeout-per-shutdown-phase"))
                    .isEqualTo("20s");
        }
    }

    @Test
    void defaultChartRunsPersistentSingleServer() throws Exception {
        try (ConfigurableApplicationContext context = ChartService.start(Chart.render(Chart.DEFAULT), directory)) {
            assertThat(context.getBean(LockServiceHealth.class).health().getDetails())
                    .containsEntry("durability", "on this server's disk");
        }
    }

    /** An Istio sidecar forwards all remote clients from 127.0.0.6. */
    @Test
    void deniesLocalhostPrivilegesToClientsForwardedByASidecar(CapturedOutput output) throws Exception {
        SystemRequirements.requireAddresses("127.0.0.6");
        try (ConfigurableApplicationContext context = ChartService.start(Chart.render(Chart.DEFAULT), directory)) {
            int http = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
            String list = "GET /locks HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            assertThat(exchange("127.0.0.6", http, list.getBytes(UTF_8))).startsWith("HTTP/1.1 401");
            assertThat(exchange("127.0.0.1", http, list.getBytes(UTF_8))).startsWith("HTTP/1.1 200");

            int locks = Objects.requireNonNull(context.getBean(FlomServer.class).address())
                    .getPort();
            exchange("127.0.0.6", locks, MessageWriter.encode(new FlomMessage.Shutdown(null, true)));
            await().atMost(Duration.ofMinutes(1)).until(() -> output.toString().contains("ignored, permission denied"));
            assertThat(context.getBean(ServerProperties.class).shutdownFrom()).isEmpty();
        }
    }

    private static String exchange(String source, int port, byte[] request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getByName("127.0.0.1"), port, InetAddress.getByName(source), 0)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void advertisesHostAddressInHostNetworkMode(CapturedOutput output) throws Exception {
        SystemRequirements.requireInterfaceLo();
        RenderedChart chart = Chart.render("host-network");
        try (ConfigurableApplicationContext context =
                ChartService.start(chart, directory, "--flom.network.network-interface=lo")) {
            Environment environment = context.getEnvironment();
            assertThat(environment.getProperty("flom.discovery.advertised-address"))
                    .isEqualTo(ChartService.NODE);
            assertThat(environment.getProperty("flom.discovery.service-name")).isEqualTo("locks.example.com");
            assertThat(output).contains("multicast group 239.255.0.1");
        }
    }

    @Test
    void passesConfiguredNetworkInterfaceToDiscovery(CapturedOutput output) throws Exception {
        RenderedChart chart =
                Chart.renderValues("discovery: {mode: hostNetwork, networkInterface: nope0, multicastPort: 28016}");
        try (ConfigurableApplicationContext context = ChartService.start(chart, directory)) {
            assertThat(context.getBean(LockServiceHealth.class).status().isReady())
                    .isFalse();
        }
        assertThat(output).contains("flom.network.network-interface = nope0: 239.255.0.1 cannot be joined on it");
    }

    @Test
    void serverAcceptsEverySettingOfTheFullExample(CapturedOutput output) throws Exception {
        try (ConfigurableApplicationContext context = ChartService.start(Chart.render("everything"), directory)) {
            Environment environment = context.getEnvironment();
            assertThat(environment.getProperty("flom.locking.max-resources", Integer.class))
                    .isEqualTo(3_000_000);
            assertThat(environment.getProperty("flom.server.shutdown-from")).isEmpty();
            assertThat(environment.getProperty("spring.lifecycle.timeout-per-shutdown-phase"))
                    .isEqualTo("45s");
            assertThat(environment.getProperty("local.management.port"))
                    .isNotEqualTo(environment.getProperty("local.server.port"));
            assertThat(output).contains("HTTP (management) on 0.0.0.0 port");
        }
    }

    @Test
    void allowedHttpHostsIncludeServiceDnsNamesAndConfiguredHosts() throws Exception {
        RenderedChart chart = Chart.renderValues(
                "{fullnameOverride: locks, allowedHosts: [locks.example.com, locks], clusterDomain: cluster.example}");
        try (ConfigurableApplicationContext context = ChartService.start(chart, directory)) {
            assertThat(context.getBean(FlomProperties.Http.class).allowedHosts())
                    .containsExactly(
                            "locks",
                            "locks.locking",
                            "locks.locking.svc",
                            "locks.locking.svc.cluster.example",
                            "locks.example.com");
        }
    }

    /** The chart's schema cannot validate time zones, so the server has to reject this value. */
    @Test
    void serverFailsToStartWithInvalidConfigValue(CapturedOutput output) {
        RenderedChart chart = Chart.renderValues("config: {flom: {locking: {time-zone: Europe/Rom}}}");
        assertThatThrownBy(() -> ChartService.start(chart, directory)).isNotNull();
        assertThat(output).contains("flom.locking.time-zone = Europe/Rom: invalid value");
    }
}
