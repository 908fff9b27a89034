package io.flomd.network;

import static org.awaitility.Awaitility.await;

import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster of three packaged nodes on the loopback interface, numbered from 0. Each keeps its ports across restarts.
 * {@link #close} kills them, and so does a shutdown hook if the test run is aborted.
 */
public final class LoopbackNodes implements AutoCloseable {
    public static final int COUNT = 3;

    private static final Duration START_LIMIT = Duration.ofMinutes(5);
    private static final Duration END_LIMIT = Duration.ofMinutes(1);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path root;
    private final List<Integer> lockPorts = FreePorts.some(COUNT);
    private final List<Integer> httpPorts = FreePorts.some(COUNT);
    private final String members;
    private final ConcurrentMap<Integer, RunningProcess> processes = new ConcurrentHashMap<>();
    private final Thread killer = new Thread(this::killAll);

    /**
     * Starts all nodes and waits until they accept clients.
     *
     * @param root the parent of the nodes' data directories
     */
    public LoopbackNodes(Path root) throws IOException {
        this.root = root;
        List<Integer> logPorts = FreePorts.some(COUNT);
        members = numbers()
                .mapToObj(node -> "n" + node + "=127.0.0.1:" + logPorts.get(node))
                .collect(Collectors.joining(","));
        Runtime.getRuntime().addShutdownHook(killer);
        try {
            numbers().forEach(this::start);
            numbers().forEach(this::awaitReady);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private static IntStream numbers() {
        return IntStream.range(0, COUNT);
    }

    /** Returns the port on which a node accepts clients. */
    public int port(int node) {
        return lockPorts.get(node);
    }

    /** Returns the addresses of all nodes as a comma-separated list for clients, with the given node first. */
    public String addresses(int first) {
        return numbers()
                .map(i -> (first + i) % COUNT)
                .mapToObj(node -> "127.0.0.1:" + port(node))
                .collect(Collectors.joining(","));
    }

    public void start(int node) {
        // Start the node in its own Linux session with setsid, like a system service. Linux gives each session an equal
        // share of the CPU, so the test's many clients cannot starve the node.
        List<String> command = new ArrayList<>(List.of("setsid", Jvm.program(), "-Xmx128m"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(PackagedService.arguments());
        command.addAll(List.of(
                "--server.port=" + httpPorts.get(node),
                "--flom.daemon.unicast-port=" + port(node),
                "--flom.discovery.enabled=false",
                "--flom.cluster.members=" + members,
                "--flom.cluster.node=n" + node,
                "--flom.cluster.secret=correct horse battery",
                // The nodes share the CPU with their clients and may stall for a while, so use a long lease.
                "--flom.cluster.node-lease=1m",
                "--flom.cluster.data-directory=" + root.resolve("n" + node)));
        processes.put(node, RunningProcess.start("n" + node, command));
    }

    /** Waits until the node accepts clients. */
    public void awaitReady(int node) {
        try {
            await().atMost(START_LIMIT).until(() -> get(node, "/api/v1/cluster").contains("\"ready\":true"));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("n" + node + " takes no clients:\n" + log(node), e);
        }
    }

    /** Sends a GET request to a node and returns the response body, or an empty string if it does not respond. */
    public String get(int node, String path) {
        URI address = URI.create("http://127.0.0.1:" + httpPorts.get(node) + path);
        HttpRequest request =
                HttpRequest.newBuilder(address).timeout(Duration.ofSeconds(5)).build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException isNotThere) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private String log(int node) {
        return processes.get(node).text();
    }

    /** Returns the warnings and errors that the nodes have logged since their last start. */
    public String warnings() {
        return numbers()
                .mapToObj(node -> log(node)
                        .lines()
                        .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                        .collect(Collectors.joining("\n", "n" + node + ":\n", "\n")))
                .collect(Collectors.joining());
    }

    /** Stops a node with SIGTERM, and returns its exit status. */
    public int stop(int node) {
        signal(node, "TERM");
        return processes.get(node).awaitEnd(END_LIMIT);
    }

    /** Kills a node with SIGKILL. */
    public void kill(int node) {
        processes.get(node).close();
    }

    /**
     * Suspends a node until {@link #thaw} is called. Its connections stay open, and the kernel still accepts new ones.
     */
    public void freeze(int node) {
        signal(node, "STOP");
    }

    public void thaw(int node) {
        signal(node, "CONT");
    }

    private void signal(int node, String name) {
        Commands.run(
                List.of("kill", "-" + name, Long.toString(processes.get(node).pid())));
    }

    /** Returns one line for each connection to a node that is still open on the client's side. */
    public List<String> connections() {
        String ports = lockPorts.stream().map(port -> "dport = :" + port).collect(Collectors.joining(" or "));
        return Commands.run(List.of("ss", "-Htnp", "state", "established", "state", "close-wait", ports))
                .lines()
                .toList();
    }

    private void killAll() {
        processes.values().forEach(RunningProcess::close);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(killer);
    }
}
