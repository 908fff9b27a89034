package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import io.flomd.network.NetworkNamespaces;
import io.flomd.network.PackagedService;
import io.flomd.network.RunningProcess;
import io.flomd.network.Switch;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lets real cron daemons on three hosts call a job every minute, while a real Prometheus evaluates the chart's alerts.
 * The test covers five periods.
 */
@Tag("system")
@Tag("release")
class CronDaemonIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int HOSTS = 3;

    /** Gives the daemon its own host name, crontab and PID file. */
    private static final String CRON = """
            set -e
            hostname "$1"
            mount -t tmpfs none /run
            mount -t tmpfs none /var/spool
            mkdir -p /run/upper /run/work /var/spool/cron/crontabs
            mount -t overlay none -o lowerdir=/etc,upperdir=/run/upper,workdir=/run/work /etc
            mkdir -p /etc/cron.d
            mount -t tmpfs none /etc/cron.d
            install -m 644 "$2" /etc/crontab
            exec cron -f
            """;

    private final NetworkNamespaces networks = new NetworkNamespaces();

    @TempDir
    private Path folder;

    private Host server;
    private int minutes;

    @AfterEach
    void remove() {
        networks.close();
    }

    @Test
    void jobRunsOncePerMinuteThroughRebootsAndItsDeathIsReportedAndAlerted() throws Exception {
        SystemRequirements.requireNamespaces("ip", "unshare", "cron", "prometheus", "curl");
        Switch lan = networks.network("lan");
        server = networks.host("server");
        server.plug(lan, "eth0", "10.77.0.1/24");
        RunningProcess flomd = startServer();
        startPrometheus();
        startCrons(lan);

        // The server crashes while the job runs.
        awaitJob();
        flomd.process().destroyForcibly().waitFor();
        flomd = startServer();
        finishJob();

        // The server is down when the minute begins.
        flomd.process().destroy();
        flomd.awaitEnd(LIMIT);
        await().atMost(LIMIT).until(() -> lines("calls").size() == 2 * HOSTS);
        startServer();
        awaitJob();
        finishJob();
        assertThat(lines("mail")).isEmpty();
        assertThat(alerts()).doesNotContain("FlomdJobFailed", "FlomdLocksLost");

        ProcessHandle.of(awaitJob()).orElseThrow().destroyForcibly();
        assertThat(awaitStatuses()).containsExactlyInAnyOrder("137", "93", "93");
        assertThat(lines("mail"))
                .filteredOn(line -> line.contains("failed with status 137"))
                .hasSize(HOSTS);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(alerts()).contains("FlomdJobFailed", "FlomdJobOverdue", "/minutely"));

        awaitJob();
        server.run(
                "env",
                "FLOM_TOKEN=" + BackgroundTraffic.TOKEN,
                java(),
                "-jar",
                "target/flom.jar",
                "--show-url=http://127.0.0.1:8080",
                "--release",
                "/minutely",
                "--reason=test");
        assertThat(awaitStatuses()).containsExactlyInAnyOrder("99", "93", "93");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(alerts()).contains("FlomdLocksLost"));

        awaitJob();
        finishJob();
        await().atMost(LIMIT).untilAsserted(() -> assertThat(alerts()).doesNotContain("FlomdJob"));
        assertThat(JsonMapper.shared()
                        .readTree(server.run("curl", "-s", "127.0.0.1:8080/api/v1/jobs"))
                        .findValuesAsString("outcome"))
                .containsExactly("succeeded", "lost", "failed", "succeeded", "succeeded");
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private RunningProcess startServer() {
        List<String> command = new ArrayList<>(List.of(java(), "-XX:TieredStopAtLevel=1", "-Xmx128m"));
        command.addAll(PackagedService.arguments());
        command.addAll(List.of(
                "--flom.daemon.unicast-address=0.0.0.0",
                "--flom.discovery.enabled=false",
                "--flom.admin.operator-token=" + BackgroundTraffic.TOKEN,
                "--flom.cluster.data-directory=" + folder.resolve("locks")));
        RunningProcess flomd = server.start(command.toArray(String[]::new));
        flomd.await("that it is up", LIMIT, line -> line.contains("is up after"));
        return flomd;
    }

    private void startPrometheus() throws IOException {
        Files.writeString(folder.resolve("rules.yaml"), Yamls.dump(Alerts.ONE_POD.file()));
        Path settings = Files.writeString(folder.resolve("prometheus.yml"), """
                global: {scrape_interval: 3s, evaluation_interval: 3s}
                rule_files: [rules.yaml]
                scrape_configs:
                  - job_name: flomd
                    metrics_path: /actuator/prometheus
                    static_configs: [{targets: ["127.0.0.1:8080"], labels: {namespace: locking}}]
                """);
        server.start(
                        "prometheus",
                        "--config.file=" + settings,
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--web.listen-address=127.0.0.1:9090")
                .await("that it is ready", LIMIT, line -> line.contains("ready to receive web requests"));
    }

    private void startCrons(Switch lan) throws IOException {
        Files.writeString(folder.resolve("job"), "echo $$ >> starts; until rm finish 2> /dev/null; do sleep 0.2; done");
        Path crontab = Files.writeString(folder.resolve("crontab"), """
                HOME=%s
                JAVA_HOME=%s
                FLOM_JAR=%s
                PATH=%s:/usr/bin:/bin
                * * * * * root echo >> calls; flom -a 10.77.0.1 -d 0 -r /minutely --once-per=minute -- sh job >> mail 2>&1; echo $? >> statuses
                """.formatted(
                        folder,
                        System.getProperty("java.home"),
                        PackagedService.JARS.resolve("flom.jar"),
                        Path.of("src/main/scripts").toAbsolutePath()));
        await("enough time to start all daemons in the same minute")
                .atMost(LIMIT)
                .until(() -> Instant.now().getEpochSecond() % 60 < 50);
        for (int i = 0; i < HOSTS; i++) {
            Host host = networks.host("web" + i);
            host.plug(lan, "eth0", "10.77.0." + (i + 2) + "/24");
            host.start("unshare", "--mount", "--uts", "sh", "-c", CRON, "sh", host.name(), crontab.toString());
        }
    }

    /** Waits for the next minute's job, and returns its process ID. */
    private long awaitJob() throws IOException {
        minutes++;
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(lines("starts"))
                        .as("mail: %s", lines("mail"))
                        .hasSize(minutes));
        return Long.parseLong(lines("starts").get(minutes - 1));
    }

    private void finishJob() throws IOException {
        Files.createFile(folder.resolve("finish"));
        assertThat(awaitStatuses()).as("mail: %s", lines("mail")).containsOnly("0");
    }

    private List<String> awaitStatuses() throws IOException {
        await().atMost(LIMIT).until(() -> lines("statuses").size() >= minutes * HOSTS);
        assertThat(lines("starts")).hasSize(minutes);
        return lines("statuses").subList((minutes - 1) * HOSTS, minutes * HOSTS);
    }

    private List<String> lines(String file) throws IOException {
        return Files.exists(folder.resolve(file)) ? Files.readAllLines(folder.resolve(file)) : List.of();
    }

    private String alerts() {
        return server.run(
                "curl", "-sf", "127.0.0.1:9090/api/v1/query", "--data-urlencode", "query=ALERTS{alertstate='firing'}");
    }
}
