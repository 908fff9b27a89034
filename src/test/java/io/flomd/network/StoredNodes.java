package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs all nodes of a stored cluster in one new network namespace, so that the ports recorded in their data are free.
 */
final class StoredNodes implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int FIRST_HTTP_PORT = 8080;

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Host host = networks.host("all");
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
            List<RunningProcess> processes = new ArrayList<>();
            for (Path record : records) {
                processes.add(start(record, jvm));
            }
            for (int i = 0; i < processes.size(); i++) {
                awaitReady(processes.get(i), FIRST_HTTP_PORT + i);
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private RunningProcess start(Path record, List<String> jvm) throws IOException {
        Properties stored = new Properties();
        try (Reader in = Files.newBufferedReader(record)) {
            stored.load(in);
        }
        Path socket = record.resolveSibling("socket-of-test");
        List<String> command = new ArrayList<>(List.of(Jvm.program(), "-Xmx128m"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(jvm);
        command.addAll(List.of(
                "--server.port=" + (FIRST_HTTP_PORT + sockets.size()),
                "--flom.daemon.unicast-port=0",
                "--flom.daemon.socket-name=" + socket,
                "--flom.discovery.enabled=false",
                // Use a long lease, because other tests run in parallel and may stall a node for a while.
                "--flom.cluster.node-lease=20s",
                "--flom.cluster.data-directory=" + record.getParent()));
        // The file lists member ids, such as n1@aaf73d0b2bbf47f0, but the setting takes only names.
        String members = stored.getProperty("members").replaceAll("@\\p{XDigit}+", "");
        // A persistent single server has no port for other nodes, and its settings name no members.
        if (!members.endsWith(":0")) {
            command.add("--flom.cluster.members=" + members);
            command.add("--flom.cluster.node=" + stored.getProperty("node"));
        }
        sockets.add(socket);
        return host.start(command.toArray(new String[0]));
    }

    private void awaitReady(RunningProcess node, int port) {
        await("a node to take clients")
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> {
                    assertThat(node.isAlive()).as(node::text).isTrue();
                    return get(port, "/api/v1/cluster", "").contains("\"ready\":true");
                });
    }

    private String get(int port, String path, String header) {
        String url = "http://127.0.0.1:" + port + path;
        return Commands.attempt(List.of("ip", "netns", "exec", host.namespace(), "curl", "-sm2", "-H", header, url))
                .output();
    }

    /** Returns the answer of each node to a GET request. */
    List<String> get(String path, String header) {
        return IntStream.range(0, sockets.size())
                .mapToObj(i -> get(FIRST_HTTP_PORT + i, path, header))
                .toList();
    }

    /** Returns the Unix domain sockets on which the nodes accept clients. */
    List<Path> sockets() {
        return sockets;
    }

    @Override
    public void close() {
        networks.close();
    }
}
