package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Starts, observes and ends a group of named server processes. Its callers decide only where the servers run and with
 * which settings. {@link #close} kills the servers, and so does a shutdown hook if the run is aborted. Thread-safe.
 */
public final class ServerLauncher implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(5);

    private static final Duration STOP_LIMIT = Duration.ofMinutes(1);

    /** The setting with which the nodes of a cluster authenticate each other over TLS. */
    public static final String SECRET = "--flom.cluster.secret=correct horse battery";

    private static final Duration POLL = Duration.ofMillis(300);
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"([^\"]+)\"");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Map<String, Server> servers = new ConcurrentSkipListMap<>();
    private final Thread killer = new Thread(this::killAll);

    /** The latest process of a server, and the function that sends it a GET request for a path. */
    private record Server(RunningProcess process, UnaryOperator<String> http) {}

    public ServerLauncher() {
        Runtime.getRuntime().addShutdownHook(killer);
    }

    /**
     * Returns the command line of a small server without discovery.
     *
     * @param build the arguments of {@code java} that precede the service's own arguments
     */
    static List<String> command(List<String> build) {
        List<String> command = new ArrayList<>(List.of(Jvm.program(), "-Xmx128m"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(build);
        command.add("--flom.discovery.enabled=false");
        return command;
    }

    /** Returns the settings that make a server a node of a cluster. */
    public static List<String> nodeSettings(String members, String name, Path directory) {
        return List.of(
                "--flom.cluster.members=" + members,
                "--flom.cluster.node=" + name,
                "--flom.cluster.data-directory=" + directory);
    }

    /** Returns the member list of the nodes n0, n1 and so on, which listen on these ports of one host. */
    public static String members(String host, List<Integer> ports) {
        return IntStream.range(0, ports.size())
                .mapToObj(node -> "n" + node + "=" + host + ":" + ports.get(node))
                .collect(Collectors.joining(","));
    }

    /** Starts a server on this machine's loopback interface, and returns without waiting for it. */
    public RunningProcess start(String name, int httpPort, List<String> command) {
        RunningProcess process = RunningProcess.start(name, command);
        servers.put(name, new Server(process, path -> getFromLoopback(httpPort, path)));
        return process;
    }

    /** Starts a server on a simulated host, and returns without waiting for it. */
    void startOn(Host host, String name, int httpPort, List<String> command) {
        RunningProcess process = host.start(command.toArray(String[]::new));
        servers.put(name, new Server(process, path -> host.curl(httpPort, path, "-m2")));
    }

    private static String getFromLoopback(int port, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(5))
                .build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException isNotThere) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /** Sends a GET request to a server and returns the response body, or an empty string if it does not respond. */
    String get(String name, String path) {
        return servers.get(name).http().apply(path);
    }

    /** Returns a server's cluster status as JSON, or an empty string if it does not respond. Fails if it has exited. */
    String report(String name) {
        requireAlive(name);
        return get(name, "/api/v1/cluster");
    }

    private void requireAlive(String name) {
        assertThat(process(name).isAlive())
                .as(() -> name + " has ended:\n" + log(name))
                .isTrue();
    }

    /** Whether a node or a persistent server accepts clients. Fails if it has exited. */
    public boolean isReady(String name) {
        return report(name).contains("\"ready\":true");
    }

    /** Waits until a server accepts clients. Fails at once if it exits. */
    void awaitReady(String name) {
        awaitReady(name, () -> isReady(name));
    }

    /** Waits until another test of readiness succeeds. A server without a data directory has no cluster status. */
    void awaitReady(String name, Callable<Boolean> isReady) {
        try {
            await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(POLL).until(() -> {
                requireAlive(name);
                return isReady.call();
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(name + " takes no clients: " + report(name) + "\n" + log(name), e);
        }
    }

    void awaitAllReady() {
        servers.keySet().forEach(this::awaitReady);
    }

    /** Waits until a node reports a leader, and returns the leader's name. */
    public String leader() {
        return await("a leader")
                .atMost(LIMIT)
                .until(this::reportedLeader, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<String> reportedLeader() {
        return servers.keySet().stream()
                .flatMap(name -> LEADER.matcher(report(name)).results().limit(1))
                .map(leader -> leader.group(1))
                .reduce((earlier, later) -> later);
    }

    RunningProcess process(String name) {
        return servers.get(name).process();
    }

    /** Returns what a server has logged since its last start. */
    String log(String name) {
        return process(name).text();
    }

    /** Returns the warnings and errors that the servers have logged since their last start. */
    public String warnings() {
        return servers.keySet().stream()
                .flatMap(name -> log(name)
                        .lines()
                        .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                        .map(line -> name + ": " + line + "\n"))
                .collect(Collectors.joining());
    }

    /** Stops a server with SIGTERM, and returns its exit status. */
    int stop(String name) {
        signal(name, "TERM");
        return process(name).awaitEnd(STOP_LIMIT);
    }

    /** Kills a server with SIGKILL, and waits until it is gone. */
    public void kill(String name) {
        process(name).close();
    }

    /** Sends a signal, such as {@code STOP}, to a server. */
    void signal(String name, String signal) {
        Commands.run(List.of("kill", "-" + signal, Long.toString(process(name).pid())));
    }

    private void killAll() {
        servers.keySet().forEach(this::kill);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(killer);
    }
}
