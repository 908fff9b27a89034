package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.network.RunningProcess;
import io.flomd.observability.LockServiceHealth;
import io.flomd.server.FlomServer;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Lets a real Prometheus scrape a busy server, and checks that the metrics are well formed and that every dashboard
 * query returns data.
 */
@Tag("system")
@Tag("together")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrometheusIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private ConfigurableApplicationContext service;
    private BackgroundTraffic use;
    private RunningProcess prometheus;
    private int port;

    static Stream<PrometheusQueriesTest.Query> panels() {
        return PrometheusQueriesTest.panels();
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        SystemRequirements.requirePrograms("prometheus", "promtool");
        service = ChartService.start(
                Chart.render("host-network"),
                directory,
                "--flom.network.network-interface=lo",
                "--flom.admin.operator-token=" + BackgroundTraffic.TOKEN);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> service.getBean(LockServiceHealth.class).status().isReady());
        use = new BackgroundTraffic(
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        service.getBean(FlomServer.class).port()),
                URI.create(http("")));
        runJobsInEveryState(service.getBean(FlomServer.class).port());
        port = FreePorts.one();
        Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s}
                scrape_configs:
                  - job_name: flomd
                    metrics_path: /actuator/prometheus
                    static_configs:
                      - targets: ["%s"]
                        labels: {namespace: locking}
                """.formatted(
                        URI.create(http("")).getAuthority()));
        prometheus = RunningProcess.start(
                "prometheus",
                List.of(
                        "prometheus",
                        "--config.file=" + directory.resolve("prometheus.yml"),
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port));
        prometheus.await("that it is ready", LIMIT, line -> line.contains("ready to receive web requests"));
    }

    private void runJobsInEveryState(int lockPort) {
        CommandRun.at(lockPort, "-r/failed", "--run-id=a", "false");
        CommandRun.at(lockPort, "-r/overdue", "--run-id=a", "--overdue-after=1ms", "true");
        Map<String, String> operator = Map.of("FLOM_SHOW_URL", http(""), "FLOM_TOKEN", BackgroundTraffic.TOKEN);
        CommandRun pause =
                CommandRun.in(Path.of("/nonexistent"), operator, "--pause=/failed", "--for=1h", "--reason=test");
        assertThat(pause.exitStatus()).as(pause.err()).isZero();
    }

    @AfterAll
    void stop() {
        if (prometheus != null) {
            prometheus.close();
        }
        if (use != null) {
            use.close();
        }
        if (service != null) {
            service.close();
        }
    }

    @Test
    void metricsPassPromtoolCheck(@TempDir Path directory) throws Exception {
        String ours = get(http("/actuator/prometheus"))
                .lines()
                .filter(line -> line.matches("(# (HELP|TYPE) )?flom_.*"))
                .collect(Collectors.joining("\n", "", "\n"));
        assertThat(ours).contains("# HELP flom_hold_seconds ");
        assertThat(Promtool.run(directory, ours, "check", "metrics")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("panels")
    void everyDashboardPanelHasData(PrometheusQueriesTest.Query panel) {
        String expression = panel.expression()
                .replace("$namespace", "locking")
                .replace("$job", "flomd")
                .replace("$__rate_interval", "20s");
        String query = "http://127.0.0.1:" + port + "/api/v1/query?query="
                + URLEncoder.encode(expression, StandardCharsets.UTF_8);
        // A quantile is NaN until its histogram has samples, so keep waiting until it is a number.
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(get(query))
                        .contains("\"status\":\"success\"", "\"value\":[")
                        .doesNotContain("\"NaN\""));
    }

    private String http(String path) {
        return "http://127.0.0.1:"
                + Objects.requireNonNull(service.getEnvironment().getProperty("local.server.port")) + path;
    }

    private static String get(String address) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
