package io.flomd.benchmark;

import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster of three packaged servers on this machine, with TLS between the nodes. */
final class NodeProcesses implements AutoCloseable {
    private static final int NODES = 3;
    private static final long PAUSE_NANOS = 20_000_000;

    private final String jar;
    private final int heapMegabytes;
    private final Path folder;
    private final String members;
    private final Map<String, ServerProcess> servers = new TreeMap<>();
    private final HttpClient http = HttpClient.newHttpClient();

    /**
     * Starts the nodes. Call {@link #awaitReady} to wait until they accept clients.
     *
     * @param folder the parent of the data directories, which are named after the nodes: n0, n1 and n2
     */
    NodeProcesses(String jar, int heapMegabytes, Path folder) throws IOException {
        this.jar = jar;
        this.heapMegabytes = heapMegabytes;
        this.folder = folder;
        List<Integer> ports = FreePorts.some(NODES);
        members = IntStream.range(0, NODES)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        for (int i = 0; i < NODES; i++) {
            start("n" + i);
        }
    }

    /** Starts a node and waits until its process is up. The node may not accept clients yet. */
    ServerProcess start(String name) throws IOException {
        ServerProcess server = new ServerProcess(
                heapMegabytes,
                jar,
                "--flom.cluster.members=" + members,
                "--flom.cluster.node=" + name,
                "--flom.cluster.secret=correct horse battery",
                "--flom.cluster.data-directory=" + folder.resolve(name));
        servers.put(name, server);
        return server;
    }

    /** Kills a node. */
    void kill(String name) {
        servers.get(name).close();
    }

    /** Waits until all nodes accept clients. */
    void awaitReady() {
        while (!servers.values().stream().allMatch(server -> report(server).contains("\"ready\":true"))) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    ServerProcess leader() {
        return servers.get(nameOfOne(true));
    }

    /** Returns the name of the leader if {@code leads} is true, and the name of a follower otherwise. */
    String nameOfOne(boolean leads) {
        return servers.keySet().stream()
                .filter(name -> report(servers.get(name)).contains("\"role\":\"leader\"") == leads)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the cluster status that a node reports, as JSON. */
    private String report(ServerProcess server) {
        URI address = URI.create("http://127.0.0.1:" + server.httpPort() + "/api/v1/cluster");
        try {
            return http.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        servers.values().forEach(ServerProcess::close);
    }
}
