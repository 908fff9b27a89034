package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.Haproxy;
import io.flomd.network.ClusterNodes;
import io.flomd.network.ClusterNodes.Layout;
import io.flomd.network.Host;
import io.flomd.network.PackagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The servers, the proxy and the client hosts of one cell. Only the holders use the proxy. Their successors connect
 * directly, and to another node if there is one.
 */
final class Deployment implements AutoCloseable {
    static final String CLIENT_TOKEN = "client-token-of-the-matrix";
    private static final String OPERATOR_TOKEN = "operator-token-of-the-matrix";
    private static final String PROXY_ADDRESS = "10.77.0.22";

    final ClusterNodes nodes;
    final Host holderHost;
    final Host successorHost;

    /** The node that the holders try first. */
    final String holderNode;

    private final Host proxyHost;
    private final Cell cell;
    private final Path folder;
    private final int firstTerm;

    Deployment(Cell cell, Path folder, Programs programs) {
        this.cell = cell;
        this.folder = folder;
        nodes = new ClusterNodes(
                folder,
                cell.layout(),
                List.of(
                        "LD_PRELOAD=" + programs.hangingDisk(),
                        "HANGING_DISK=" + hangingDiskLink(),
                        "SLOW_DISK=" + slowDiskLink()),
                PackagedService.arguments(),
                "--server.address=0.0.0.0",
                "--flom.admin.token-directory=",
                "--flom.admin.client-token=" + CLIENT_TOKEN,
                "--flom.admin.operator-token=" + OPERATOR_TOKEN);
        holderHost = nodes.addHost("holders", "10.77.0.20");
        successorHost = nodes.addHost("next", "10.77.0.21");
        proxyHost = nodes.addHost("proxy", PROXY_ADDRESS);
        if (cell.layout() == Layout.THREE_NODES) {
            holderNode = cell.fault().target == Fault.Target.LEADER ? nodes.leader() : nodes.follower();
            firstTerm = nodes.term(holderNode);
        } else {
            holderNode = nodes.names().get(0);
            firstTerm = 0;
        }
    }

    /**
     * Whether the cluster has held more elections than its fault needs. Faults of other nodes do not count, because
     * their promises contain no time.
     */
    boolean hadExtraElection() {
        Fault.Target target = cell.fault().target;
        if (cell.layout() != Layout.THREE_NODES || target == Fault.Target.OTHER_NODE) {
            return false;
        }
        int elections = nodes.term(nodes.others(holderNode).get(0)) - firstTerm;
        return elections > (target == Fault.Target.LEADER ? 1 : 0);
    }

    List<String> holderServers() {
        return cell.proxied() ? List.of(PROXY_ADDRESS) : allServers();
    }

    List<String> successorServers() {
        List<String> all = allServers();
        return all.size() == 1 ? all : all.subList(1, all.size());
    }

    private List<String> allServers() {
        return Stream.concat(Stream.of(holderNode), nodes.others(holderNode).stream())
                .map(nodes::address)
                .toList();
    }

    void startProxy() throws IOException {
        // The proxy takes a server out of service if its very first check fails or is slow.
        for (String name : nodes.names()) {
            await().atMost(Job.START_LIMIT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> nodes.curl(name, "/actuator/health/readiness", "-fm30")
                            .contains("\"UP\""));
        }
        Haproxy.startOn(proxyHost, folder, allServers());
    }

    /** Kills the proxy and starts a new one, as a service manager would. */
    void replaceProxy() throws IOException {
        proxyHost.signalAll("KILL");
        startProxy();
    }

    void revoke(String token) {
        nodes.curl(
                holderNode,
                "/api/v1/locks/" + token + "?reason=test",
                "-m30",
                "-XDELETE",
                "-HAuthorization: Bearer " + OPERATOR_TOKEN);
    }

    void remove(String node) {
        assertThat(nodes.curl(
                        holderNode,
                        "/api/v1/cluster/members/" + node + "?reason=test",
                        "-m120",
                        "-XDELETE",
                        "-w%{http_code}",
                        "-HAuthorization: Bearer " + OPERATOR_TOKEN))
                .endsWith("200");
    }

    void hangDisk(String node) throws IOException {
        Files.createSymbolicLink(hangingDiskLink(), nodes.directory(node).toRealPath());
    }

    /** Makes every flush to the disk of every node take this long. */
    void slowDisks(Duration delay) throws IOException {
        Files.deleteIfExists(slowDiskLink());
        Files.createSymbolicLink(slowDiskLink(), Path.of(Long.toString(delay.toMillis())));
    }

    private Path slowDiskLink() {
        return folder.resolve("slow-disk");
    }

    private Path hangingDiskLink() {
        return folder.resolve("hanging-disk");
    }

    /** Lets frozen clients and a hanging disk continue. All other faults are permanent. */
    void resume() throws IOException {
        holderHost.signalAll("CONT");
        Files.deleteIfExists(hangingDiskLink());
    }

    @Override
    public void close() throws IOException {
        nodes.close();
    }
}
