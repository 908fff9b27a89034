package io.flomd.network;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs all nodes of a stored cluster in one new network namespace, so that the ports recorded in their data are free.
 */
final class StoredNodes implements AutoCloseable {
    private static final int FIRST_HTTP_PORT = 8080;

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Host host = networks.host("all");
    private final ServerLauncher servers = new ServerLauncher();
    private final List<Path> sockets = new ArrayList<>();

    /**
     * Starts a node for each data directory in a folder, and waits until they accept clients.
     *
     * @param jvm the arguments of {@code java} that precede the service's own arguments
     */
    StoredNodes(Path folder, List<String> jvm) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            List<Path> records =
                    found.filter(file -> file.endsWith("node")).sorted().toList();
            for (Path record : records) {
                start(record, jvm);
            }
            servers.awaitAllReady();
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void start(Path record, List<String> jvm) throws IOException {
        Properties stored = new Properties();
        try (Reader in = Files.newBufferedReader(record)) {
            stored.load(in);
        }
        Path socket = record.resolveSibling("socket-of-test");
        String name = stored.getProperty("node");
        // The file lists member ids, such as n1@aaf73d0b2bbf47f0, but the setting takes only names.
        String members = stored.getProperty("members").replaceAll("@\\p{XDigit}+", "");
        int httpPort = FIRST_HTTP_PORT + sockets.size();
        List<String> command = new ArrayList<>(ServerLauncher.command(jvm));
        // A persistent single server has no port for other nodes, and its settings name no members.
        if (members.endsWith(":0")) {
            command.add("--flom.cluster.data-directory=" + record.getParent());
        } else {
            command.addAll(ServerLauncher.nodeSettings(members, name, record.getParent()));
        }
        command.addAll(List.of(
                "--server.port=" + httpPort,
                "--flom.daemon.unicast-port=0",
                "--flom.daemon.socket-name=" + socket,
                // Use a long lease, because other tests run in parallel and may stall a node for a while.
                "--flom.cluster.node-lease=20s"));
        sockets.add(socket);
        servers.startOn(host, name, httpPort, command);
    }

    /** Returns the answer of each node to a GET request. */
    List<String> get(String path, String header) {
        return IntStream.range(0, sockets.size())
                .mapToObj(i -> host.curl(FIRST_HTTP_PORT + i, path, "-m2", "-H", header))
                .toList();
    }

    /** Sends a DELETE request to the first node. Fails the test unless it succeeds. */
    void delete(String path, String header) {
        host.run("curl", "-sS", "--fail-with-body", "-XDELETE", "-H", header, "127.0.0.1:" + FIRST_HTTP_PORT + path);
    }

    /** Returns the Unix domain sockets on which the nodes accept clients. */
    List<Path> sockets() {
        return sockets;
    }

    @Override
    public void close() {
        servers.close();
        networks.close();
    }
}
