package io.flomd.chart;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.flomd.network.Host;
import io.flomd.network.NetworkNamespaces;
import io.flomd.network.PackagedService;
import io.flomd.network.RunningProcess;
import io.flomd.network.Switch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Simulates the chart's pods without Kubernetes, by running each server in its own network namespace. Each process gets
 * the container's environment variables, a directory for each volume, and the DNS names of the headless Service.
 */
final class PodsOnHosts implements AutoCloseable {
    private static final String NETWORK = "10.77.0.";
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Switch lan = networks.network("lan");
    private RenderedChart chart;
    /** The contents of user-provided Secrets, by name. */
    private final Map<String, Map<String, String>> givenSecrets;

    private StatefulSet set;
    private final Path root;
    /** The simulated hosts, by pod name. */
    private final Map<String, Host> hosts = new TreeMap<>();

    private final Map<String, RunningProcess> processes = new TreeMap<>();

    /**
     * Starts all pods and waits until they accept clients. As in Kubernetes, the DNS name of a pod appears only after
     * the pod has started.
     */
    PodsOnHosts(RenderedChart chart, Path root, Map<String, Map<String, String>> givenSecrets) throws IOException {
        this(chart, root, givenSecrets, host -> {});
    }

    /** @param prepare changes each host before its pod starts */
    PodsOnHosts(RenderedChart chart, Path root, Map<String, Map<String, String>> givenSecrets, Consumer<Host> prepare)
            throws IOException {
        this.chart = chart;
        this.givenSecrets = givenSecrets;
        this.set = chart.one(StatefulSet.class);
        this.root = root;
        Files.writeString(namesFile(), "127.0.0.1 localhost\n");
        try {
            for (int i = 0; i < set.getSpec().getReplicas(); i++) {
                String pod = set.getMetadata().getName() + "-" + i;
                Host host = host(pod, NETWORK + (i + 1));
                hosts.put(pod, host);
                prepare.accept(host);
                start(pod);
            }
            if (set.getSpec().getVolumeClaimTemplates().isEmpty()) {
                awaitLog("is up after");
            } else {
                if (names().size() > 1) {
                    awaitLog("is not participating in its cluster yet");
                }
                for (int i = 0; i < names().size(); i++) {
                    publish(names().get(i), NETWORK + (i + 1));
                }
                awaitClients();
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            networks.close();
            throw e;
        }
    }

    /** Starts the pods that the new values add. The other pods get these values when they start again. */
    void upgrade(RenderedChart next) throws IOException {
        chart = next;
        set = next.one(StatefulSet.class);
        for (int i = hosts.size(); i < set.getSpec().getReplicas(); i++) {
            String pod = set.getMetadata().getName() + "-" + i;
            hosts.put(pod, host(pod, NETWORK + (i + 1)));
            publish(pod, NETWORK + (i + 1));
            start(pod);
        }
    }

    /** Adds a pod with an empty volume to the cluster, using the shell functions from the documentation. */
    void addMember(String pod) {
        await("an administrator must add", pod);
        String functions = PageBlocks.with("add() {", Chart.DIRECTORY.resolve("README.md"))
                .replaceFirst("(?s).*?\n(?=change\\(\\))", "");
        anyHost()
                .run(
                        "sh",
                        "-ec",
                        functions.replace(".locks.", "." + Chart.NAMESPACE + ".") + "\nTOKEN="
                                + secret("flomd-tokens").get("operator-token") + "\nadd " + pod + " new+disk");
    }

    /** Starts a pod on its host, with its volume. */
    void start(String pod) throws IOException {
        String address = NETWORK + (names().indexOf(pod) + 1);
        Path folder = Files.createDirectories(root.resolve(pod));
        Path working = Files.createDirectories(folder.resolve("flomd/config")).getParent();
        Files.copy(
                Path.of("src/main/image/application.yml"),
                working.resolve("application.yml"),
                StandardCopyOption.REPLACE_EXISTING);
        String config = chart.named(ConfigMap.class, set.getMetadata().getName())
                .getData()
                .get("application.yml");
        Files.writeString(
                working.resolve("config/application.yml"), mounted(chart.pods().getSpec(), folder, config));
        List<String> command =
                new ArrayList<>(List.of("env", "-i", "-C", working.toString(), "PATH=" + System.getenv("PATH")));
        for (EnvVar variable : chart.container().getEnv()) {
            command.add(
                    variable.getName() + "=" + mounted(chart.pods().getSpec(), folder, value(variable, pod, address)));
        }
        command.addAll(List.of(
                "JAVA_HOME=" + System.getProperty("java.home"),
                "FLOMD_JAR=" + PackagedService.jar(),
                "JAVA_OPTS=-Xmx128m -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + namesFile() + " -Djava.io.tmpdir="
                        + folder.resolve("tmp"),
                Path.of("src/main/scripts/flomd").toAbsolutePath().toString()));
        processes.put(pod, hosts.get(pod).start(command.toArray(String[]::new)));
    }

    /**
     * Creates a pod's volumes as directories in this folder.
     *
     * @return the text, with each mount path replaced by the corresponding directory
     */
    private String mounted(PodSpec pod, Path folder, String text) throws IOException {
        for (Volume volume : pod.getVolumes()) {
            Path content = Files.createDirectories(folder.resolve(volume.getName()));
            if (volume.getSecret() != null) {
                for (Map.Entry<String, String> file :
                        secret(volume.getSecret().getSecretName()).entrySet()) {
                    Files.writeString(content.resolve(file.getKey()), file.getValue());
                }
            }
        }
        Map<String, Path> paths = new TreeMap<>();
        for (VolumeMount mount : pod.getContainers().get(0).getVolumeMounts()) {
            paths.put(mount.getMountPath(), Files.createDirectories(folder.resolve(mount.getName())));
        }
        // Replace all paths in one pass, because a replacement may itself contain one of the mount paths.
        return Pattern.compile("(" + String.join("|", paths.keySet()) + ")/")
                .matcher(text)
                .replaceAll(path -> paths.get(path.group(1)) + "/");
    }

    /**
     * Runs the {@code helm test} pod on a new host, and waits for it to finish.
     *
     * @return its output, with the exit status in the last line
     */
    String helmTest(String address) throws IOException {
        PodSpec pod = chart.one(Pod.class).getSpec();
        Path folder = Files.createDirectories(root.resolve("test"));
        List<String> command = new ArrayList<>(List.of(
                "env", "-i", "PATH=" + Path.of("src/main/scripts").toAbsolutePath() + ":" + System.getenv("PATH")));
        for (EnvVar variable : pod.getContainers().get(0).getEnv()) {
            command.add(variable.getName() + "=" + mounted(pod, folder, value(variable, "", "")));
        }
        command.addAll(List.of(
                "LOCK_HOST=" + NETWORK + 1,
                "JAVA_HOME=" + System.getProperty("java.home"),
                "FLOM_JAR=" + Path.of("target", "flom.jar").toAbsolutePath(),
                "bash",
                "-c",
                "bash -c \"$1\" 2>&1; echo \"status $?\"",
                "helm-test",
                pod.getContainers().get(0).getArgs().get(0)));
        return host("test", address).run(command.toArray(String[]::new));
    }

    /** Stops a pod and waits for its process to exit. */
    void stop(String pod) {
        processes.get(pod).close();
    }

    /** Sends SIGTERM to a pod, as Kubernetes does, and waits for its process to exit. */
    void terminate(String pod) {
        processes.get(pod).process().toHandle().destroy();
        processes.get(pod).awaitEnd(START_LIMIT);
    }

    /**
     * Returns the command line of {@code flom} with these options, which are separated by spaces, and a shell command.
     */
    static String[] flom(String options, String job) {
        List<String> words = new ArrayList<>(List.of(
                "env",
                "FLOM_JAR=" + Path.of("target", "flom.jar").toAbsolutePath(),
                "JAVA_HOME=" + System.getProperty("java.home"),
                "src/main/scripts/flom",
                "-d0"));
        words.addAll(List.of(options.split(" ")));
        words.addAll(List.of("--", "sh", "-c", job));
        return words.toArray(String[]::new);
    }

    /** Waits until every running pod accepts both lock clients and HTTP clients. */
    void awaitClients() {
        awaitLog(" is accepting clients");
        awaitLog("is up after");
    }

    /** Waits until the log of one of these pods contains the text. */
    void await(String part, String... pods) {
        Awaitility.await(part)
                .atMost(START_LIMIT)
                .until(() -> Stream.of(pods)
                        .anyMatch(pod -> processes.get(pod).text().contains(part)));
    }

    /** Returns the ID of the pod's process. */
    long pid(String pod) {
        return processes.get(pod).pid();
    }

    /** Returns the directory that holds the pod's data volume. */
    Path volume(String pod) {
        return root.resolve(pod).resolve("data");
    }

    private void awaitLog(String part) {
        processes.values().forEach(process -> process.await(part, START_LIMIT, line -> line.contains(part)));
    }

    /** Returns the decoded contents of a Secret. */
    Map<String, String> secret(String name) {
        if (givenSecrets.containsKey(name)) {
            return givenSecrets.get(name);
        }
        Map<String, String> texts = new TreeMap<>();
        chart.named(Secret.class, name)
                .getData()
                .forEach((key, text) ->
                        texts.put(key, new String(Base64.getDecoder().decode(text), StandardCharsets.US_ASCII)));
        return texts;
    }

    private String value(EnvVar variable, String pod, String address) {
        EnvVarSource source = variable.getValueFrom();
        if (source == null) {
            return variable.getValue();
        }
        if (source.getSecretKeyRef() != null) {
            return secret(source.getSecretKeyRef().getName())
                    .get(source.getSecretKeyRef().getKey());
        }
        return switch (source.getFieldRef().getFieldPath()) {
            case "metadata.name" -> pod;
            case "status.hostIP" -> address;
            default -> throw new AssertionError("nobody says what this is: " + variable);
        };
    }

    private void publish(String pod, String address) throws IOException {
        String name = String.join(
                ".", pod, set.getSpec().getServiceName(), set.getMetadata().getNamespace(), "svc.cluster.local");
        Files.writeString(namesFile(), address + " " + name + "\n", StandardOpenOption.APPEND);
    }

    private Path namesFile() {
        return root.resolve("hosts");
    }

    /** Creates a host that is connected to the pods' network. */
    Host host(String name, String address) {
        Host host = networks.host(name);
        host.plug(lan, "eth0", address + "/24");
        host.defaultRoute("dev", "eth0");
        return host;
    }

    /** Returns the names of all pods. */
    List<String> names() {
        return List.copyOf(hosts.keySet());
    }

    /** Returns the host of a running pod. */
    Host anyHost() {
        return hosts.get(names().stream()
                .filter(pod -> processes.get(pod).isAlive())
                .findFirst()
                .orElseThrow());
    }

    /** Returns the addresses of the running pods. */
    List<String> addresses() {
        return IntStream.range(0, names().size())
                .filter(i -> processes.get(names().get(i)).isAlive())
                .mapToObj(i -> NETWORK + (i + 1))
                .toList();
    }

    /** Returns the directory that serves as {@code /tmp} for the pod on this host. */
    Path temporaryFolder(Host host) {
        return root.resolve(host.name()).resolve("tmp");
    }

    /** Simulates a host failure by disconnecting the host before stopping its process, so that no peer is notified. */
    void killHost(String address) {
        String pod = names().get(Integer.parseInt(address.substring(NETWORK.length())) - 1);
        hosts.get(pod).unplug("eth0");
        processes.get(pod).close();
    }

    @Override
    public void close() {
        networks.close();
    }
}
