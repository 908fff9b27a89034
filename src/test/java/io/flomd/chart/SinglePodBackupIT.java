package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import io.flomd.network.Host;
import io.flomd.network.RunningProcess;
import io.flomd.testing.ProcessTrees;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backs up and restores a single server with the commands of the chart's README. The real Helm changes a fake API
 * server, and the test replaces the pod's processes as Kubernetes would.
 */
@Tag("system")
@Tag("release")
class SinglePodBackupIT {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String POD = "flomd-0";
    private static final Path PAGE = Chart.DIRECTORY.resolve("README.md");

    /** {@code kubectl exec} works only in a running container, and passes its input on only with {@code -i}. */
    private static final String FUNCTIONS = """
            helm() { command helm "$@" --disable-openapi-validation; }
            kubectl() (
                [ "$1" = exec ] || exit 1
                if [ "$2" = -i ]; then shift; else exec </dev/null; fi
                [ "$3 $5" = '-c --' ] && [ -e "$2/running-$4" ] || exit 1
                volume=$PWD/$2/data
                shift 5
                exec "${@//'/var/lib/flomd'/$volume}"
            )
            """;

    @TempDir
    private Path root;

    private final List<RunningProcess> processes = new ArrayList<>();
    private final RenderedChart chart = Chart.renderValues("config: {flom: {cluster: {restart-grace: 1m}}}");
    private KubernetesApi api;
    private PodsOnHosts pods;
    private Host client;

    @BeforeEach
    void install() throws IOException {
        SystemRequirements.requireNamespaces("curl", "helm", "ip", "sysctl", "tar");
        api = new KubernetesApi();
        Chart.copyTo(root.resolve(Chart.DIRECTORY));
        RunningProcess helm = shell("helm install flomd helm/flomd");
        assertThat(helm.awaitEnd(LIMIT)).as(helm.text()).isZero();
        pods = new PodsOnHosts(chart, root, Map.of());
        client = pods.host("client", "10.77.0.9");
    }

    @AfterEach
    void end() {
        processes.forEach(process -> ProcessTrees.kill(process.process()));
        if (pods != null) {
            pods.close();
        }
        if (api != null) {
            api.close();
        }
    }

    @Test
    @Timeout(1200)
    void grantsNothingAfterRestoreUntilPromisedHoldersHaveStopped() throws IOException {
        assertThat(runOnce("/before")).contains("working");
        RunningProcess survivor = hold("/survivor");
        follow("-c paused -- tar c");
        resume();
        Files.createFile(root.resolve("survivor"));
        assertThat(survivor.awaitEnd(LIMIT)).as(survivor.text()).isZero();

        assertThat(runOnce("/after")).contains("working");
        RunningProcess unknown = hold("/unknown");
        follow("tar x node");
        assertThat(initContainers()).isEmpty();
        pods.start(POD);
        pods.await("clients must wait for", POD);
        pods.await("is up after", POD);
        for (Probe probe :
                List.of(chart.container().getStartupProbe(), chart.container().getLivenessProbe())) {
            assertThat(client.run(
                            "curl",
                            "-s",
                            "http://10.77.0.1:8080" + probe.getHttpGet().getPath()))
                    .as("Kubernetes does not restart a server that waits")
                    .contains("\"UP\"");
        }

        pods.awaitClients();
        assertThat(unknown.isAlive())
                .as("the holder that the backup does not know still runs")
                .isFalse();
        assertThat(runOnce("/before")).doesNotContain("working");
        assertThat(runOnce("/after")).contains("working");
        assertThat(runOnce("/unknown")).contains("working");
        assertThat(pods.volume(POD)).isDirectoryContaining("glob:**/before-restore.*");
    }

    @Test
    void staysPausedWhenBackupIsEmpty() throws IOException {
        Files.createFile(root.resolve("backup.tar"));
        RunningProcess operator = shell(PageBlocks.with("tar x node", PAGE));
        pauseDuring(operator);
        assertThat(operator.awaitEnd(LIMIT)).isNotZero();
        assertThat(initContainers()).hasSize(1);
    }

    private void follow(String partOfBlock) throws IOException {
        RunningProcess operator = shell(PageBlocks.with(partOfBlock, PAGE));
        pauseDuring(operator);
        assertThat(operator.awaitEnd(LIMIT)).as(operator.text()).isZero();
    }

    /** Replaces the server with the init container that Helm adds, until the operator's commands have ended. */
    private void pauseDuring(RunningProcess operator) throws IOException {
        Container container = await().atMost(LIMIT)
                .until(this::initContainers, all -> !all.isEmpty())
                .get(0);
        assertThat(container.getVolumeMounts())
                .anyMatch(mount ->
                        mount.getName().equals("data") && mount.getMountPath().equals("/var/lib/flomd"));
        pods.terminate(POD);
        RunningProcess paused = start(container.getCommand());
        await().atMost(LIMIT).until(() -> paused.process().children().findAny().isPresent());
        Path running = Files.createFile(root.resolve(POD).resolve("running-" + container.getName()));
        operator.awaitEnd(LIMIT);
        assertThat(paused.isAlive()).isTrue();
        paused.process().destroy();
        assertThat(paused.awaitEnd(LIMIT)).isEqualTo(1);
        Files.delete(running);
    }

    private void resume() throws IOException {
        assertThat(initContainers()).isEmpty();
        pods.start(POD);
        pods.awaitClients();
    }

    private List<Container> initContainers() {
        String set = Yamls.dump(Objects.requireNonNull(api.objects().get("StatefulSet/flomd")));
        return new RenderedChart(set).pods().getSpec().getInitContainers();
    }

    private String runOnce(String name) {
        return client.run(PodsOnHosts.flom("-a 10.77.0.1 --once-per=day --run-id=1 -r " + name, "echo working"));
    }

    /** Starts a job that runs until a file with the lock's name exists. */
    private RunningProcess hold(String name) {
        RunningProcess job = client.start(PodsOnHosts.flom(
                "-a 10.77.0.1 -r " + name, "echo working; until [ -e " + root + name + " ]; do sleep 1; done"));
        job.await("that it works", LIMIT, "working"::equals);
        return job;
    }

    private RunningProcess shell(String commands) throws IOException {
        return start(List.of(
                "env",
                "-C",
                root.toString(),
                "HOME=" + root,
                "KUBECONFIG=" + api.kubeconfig(root, Chart.NAMESPACE),
                "bash",
                "-c",
                FUNCTIONS + commands));
    }

    private RunningProcess start(List<String> command) {
        RunningProcess process = RunningProcess.start(command.get(0), command);
        processes.add(process);
        return process;
    }
}
