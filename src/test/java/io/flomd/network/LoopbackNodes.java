package io.flomd.network;

import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of three packaged nodes on the loopback interface, numbered from 0. Each keeps its ports across restarts.
 * {@link #close} kills them, and so does a shutdown hook if the test run is aborted.
 */
public final class LoopbackNodes implements AutoCloseable {
    public static final int COUNT = 3;

    private final Path root;
    private final List<Integer> lockPorts = FreePorts.some(COUNT);
    private final List<Integer> httpPorts = FreePorts.some(COUNT);
    private final String members;
    private final ServerLauncher servers = new ServerLauncher();

    /**
     * Starts all nodes and waits until they accept clients.
     *
     * @param root the parent of the nodes' data directories
     */
    public LoopbackNodes(Path root) throws IOException {
        this.root = root;
        members = ServerLauncher.members("127.0.0.1", FreePorts.some(COUNT));
        try {
            numbers().forEach(this::start);
            servers.awaitAllReady();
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
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(ServerLauncher.command(PackagedService.arguments()));
        command.addAll(ServerLauncher.nodeSettings(members, name(node), root.resolve(name(node))));
        command.addAll(List.of(
                ServerLauncher.SECRET,
                "--server.port=" + httpPorts.get(node),
                "--flom.daemon.unicast-port=" + port(node),
                // The nodes share the CPU with their clients and may stall for a while, so use a long lease.
                "--flom.cluster.node-lease=1m"));
        servers.start(name(node), httpPorts.get(node), command);
    }

    private static String name(int node) {
        return "n" + node;
    }

    /** Waits until the node accepts clients. */
    public void awaitReady(int node) {
        servers.awaitReady(name(node));
    }

    /** Sends a GET request to a node and returns the response body, or an empty string if it does not respond. */
    public String get(int node, String path) {
        return servers.get(name(node), path);
    }

    public URI uri(int node, String path) {
        return URI.create("http://127.0.0.1:" + httpPorts.get(node) + path);
    }

    /** Returns the warnings and errors that the nodes have logged since their last start. */
    public String warnings() {
        return servers.warnings();
    }

    /** Stops a node with SIGTERM, and returns its exit status. */
    public int stop(int node) {
        return servers.stop(name(node));
    }

    /** Kills a node with SIGKILL. */
    public void kill(int node) {
        servers.kill(name(node));
    }

    /**
     * Suspends a node until {@link #thaw} is called. Its connections stay open, and the kernel still accepts new ones.
     */
    public void freeze(int node) {
        servers.signal(name(node), "STOP");
    }

    public void thaw(int node) {
        servers.signal(name(node), "CONT");
    }

    /** Returns one line for each connection to a node that is still open on the client's side. */
    public List<String> connections() {
        String ports = lockPorts.stream().map(port -> "dport = :" + port).collect(Collectors.joining(" or "));
        return Commands.run(List.of("ss", "-Htnp", "state", "established", "state", "close-wait", ports))
                .lines()
                .toList();
    }

    @Override
    public void close() {
        servers.close();
    }
}
