package io.flomd.chart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.fabric8.kubernetes.api.model.Service;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the preStop hook of a cluster node against simulated metrics and DNS records. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class PreStopHookTest {
    private static final String WAITS = "the majority needs this node";
    private static final RenderedChart CHART = Chart.renderValues("{cluster: {enabled: true}, preStopSeconds: 0}");

    @TempDir
    private Path folder;

    private final AtomicInteger scrapes = new AtomicInteger();
    private final List<Process> hooks = new ArrayList<>();
    private volatile String meters = "";
    private HttpServer node;

    @BeforeEach
    void startNode() throws IOException {
        serve(HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0));
        Path getent = Files.writeString(folder.resolve("getent"), "#!/bin/sh\ncat \"" + folder + "/$2\"\n");
        assertThat(getent.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("flomd-2.flomd-nodes.locking.svc.cluster.local"), records(0, 0));
        Files.createFile(folder.resolve("log"));
    }

    private void serve(HttpServer server) {
        node = server;
        node.createContext("/actuator/prometheus", exchange -> {
            try (exchange) {
                byte[] body = meters.getBytes(UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                scrapes.incrementAndGet();
            }
        });
        node.start();
    }

    @AfterEach
    void stopNode() {
        hooks.forEach(Process::destroyForcibly);
        node.stop(0);
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "1, 3, 3, 2, all nodes run",
        "1, 5, 4, 3, five nodes can spare two",
        "0, 3, 2, 1, this node is the broken one",
        "1, 3, 2, 0, the other nodes are being deleted as well",
        "1, 2, 2, 1, two members can never spare one"
    })
    void letsPodStopAtOnceWhenWaitingWouldNotProtectQuorum(
            int ready, int members, int open, int readyPods, String reason) throws Exception {
        show(ready, members, open, readyPods);
        awaitEnd(start(3600));
        assertThat(log()).as(reason).isEmpty();
        assertThat(scrapes).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "5, 3"})
    void delaysShutdownThatWouldBreakQuorum(int members, int open) throws Exception {
        show(1, members, open, open - 1);
        Process hook = start(3600);
        await().atMost(Duration.ofMinutes(1)).until(() -> log().contains(WAITS));
        // Simulate a leader election, which makes the node unready. The hook must keep waiting.
        show(0, members, open, 0);
        int seen = scrapes.get();
        await().atMost(Duration.ofMinutes(1)).until(() -> scrapes.get() > seen + 1);
        assertThat(hook.isAlive()).isTrue();
        show(1, members, open + 1, open);
        awaitEnd(hook);
    }

    /**
     * Kubernetes notices immediately that another node's container has exited, but the cluster notices only when that
     * node's lease expires.
     */
    @Test
    void delaysShutdownWhenAnotherPodHasJustGoneDown() throws Exception {
        show(1, 3, 3, 1);
        start(3600);
        await().atMost(Duration.ofMinutes(1)).until(() -> scrapes.get() > 0);
        show(1, 3, 2, 1);
        await().atMost(Duration.ofMinutes(1)).until(() -> log().contains(WAITS));
    }

    @Test
    void preStopHookStopsWaitingAfterTimeLimit() throws Exception {
        show(1, 3, 2, 1);
        awaitEnd(start(2));
        assertThat(log()).contains(WAITS, "stopping this node after waiting");
    }

    @Test
    void readsMetricsOverHttps() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "command -v openssl").start().waitFor() == 0,
                "openssl is not installed");
        X509Bundle certificate = new CertificateBuilder()
                .subject("CN=flomd")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        node.stop(0);
        serve(server);
        show(1, 3, 2, 1);
        start(Chart.renderValues("{cluster: {enabled: true}, config: {server.ssl.bundle: http}}"), 3600);
        await().atMost(Duration.ofMinutes(1)).until(() -> log().contains(WAITS));
    }

    @Test
    void preStopHookExitsImmediatelyWhenMetricsAreUnavailable() throws Exception {
        node.removeContext("/actuator/prometheus");
        awaitEnd(start(3600));
        assertThat(log()).isEmpty();
    }

    @Test
    void livenessFailureHasShorterGracePeriodThanNormalPodShutdown() {
        assertThat(CHART.pods().getSpec().getTerminationGracePeriodSeconds()).isEqualTo(3630);
        assertThat(CHART.container().getLivenessProbe().getTerminationGracePeriodSeconds())
                .isEqualTo(30);
        assertThat(CHART.named(Service.class, "flomd-ready").getSpec().getPublishNotReadyAddresses())
                .isNull();

        RenderedChart off = Chart.renderValues("cluster: {enabled: true, majorityWaitSeconds: 0}");
        assertThat(off.pods().getSpec().getTerminationGracePeriodSeconds()).isEqualTo(30);
        assertThat(off.container().getLifecycle().getPreStop().getExec()).isNull();
    }

    /**
     * Sets the node's metrics, and the number of other pods that DNS lists as ready. DNS also still lists the node's
     * own pod.
     */
    private void show(int ready, int members, int open, int readyPods) throws IOException {
        Files.writeString(folder.resolve("flomd-ready.locking.svc.cluster.local"), records(0, readyPods));
        meters = """
                # TYPE flom_cluster_members gauge
                flom_cluster_members_differ 0.0
                flom_cluster_members %d.0
                flom_cluster_nodes_open{site="a 7"} %d.0
                flom_cluster_ready %d.0
                """.formatted(members, open, ready);
    }

    private static String records(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(i -> "192.0.2.1" + i + "      STREAM name\n192.0.2.1" + i + "      DGRAM\n")
                .collect(Collectors.joining());
    }

    private Process start(int maxSeconds) throws IOException {
        return start(CHART, maxSeconds);
    }

    private Process start(RenderedChart chart, int maxSeconds) throws IOException {
        List<String> command = new ArrayList<>(
                chart.container().getLifecycle().getPreStop().getExec().getCommand());
        command.replaceAll(word -> switch (word) {
            case "8080" -> Integer.toString(node.getAddress().getPort());
            case "3600" -> Integer.toString(maxSeconds);
            default -> word.replace("/proc/1/fd/1", folder.resolve("log").toString());
        });
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("FLOM_CLUSTER_NODE", "flomd-2");
        builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        Process hook = builder.start();
        hooks.add(hook);
        return hook;
    }

    private static void awaitEnd(Process hook) throws Exception {
        assertThat(hook.waitFor(1, TimeUnit.MINUTES)).isTrue();
        assertThat(new String(hook.getInputStream().readAllBytes(), UTF_8)).isEmpty();
        assertThat(hook.exitValue()).isZero();
    }

    private String log() {
        return Chart.read(folder.resolve("log"));
    }
}
