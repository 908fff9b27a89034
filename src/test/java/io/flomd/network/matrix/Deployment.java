package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.chart.DefaultPod;
import io.flomd.client.Haproxy;
import io.flomd.network.ClusterNodes;
import io.flomd.network.ClusterNodes.Layout;
import io.flomd.network.Host;
import io.flomd.network.OutsideContainer;
import io.flomd.network.PackagedService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers, the proxy and the client hosts of one trial. Only the holders use the proxy. Their successors connect
 * directly, and to another node if there is one.
 */
final class Deployment implements AutoCloseable {
    /** Linux gives each session an equal share of the CPU, so the many clients cannot starve a server. */
    private static final List<String> OWN_SESSION = List.of("setsid");

    /** A server whose restart is timed goes before the clients, which would run on other machines. */
    private static final List<String> PREFERRED_SESSION =
            List.of("setsid", "sh", "-c", "echo -10 >/proc/self/autogroup; exec \"$@\"", "sh");

    static final String CLIENT_TOKEN = "client-token-of-the-matrix";
    private static final String OPERATOR_TOKEN = "operator-token-of-the-matrix";
    static final String PROXY_ADDRESS = "10.77.0.22";
    private static final String[] SETTINGS = {
        // The application.yml in the working directory may have settings that the build under test refuses.
        "--spring.config.location=classpath:/application.yml",
        "--server.address=0.0.0.0",
        "--flom.admin.token-directory=",
        "--flom.admin.client-token=" + CLIENT_TOKEN,
        "--flom.admin.operator-token=" + OPERATOR_TOKEN
    };

    final ClusterNodes nodes;
    final Host holderHost;
    final Host successorHost;

    /** The node that the holders try first. */
    final String holderNode;

    private final Host proxyHost;
    private final Launch launch;
    private final Fault fault;
    private final Path folder;
    private final Optional<SmallDisk> disk;

    /** The nodes to which the holders do not connect first. */
    private final List<String> otherNodes;

    /** The node that must lead when the fault strikes. */
    final String leader;

    private int termBeforeFault;

    /** How many milliseconds each request of {@link #revoke} took. */
    private List<Long> revocationMillis = List.of();

    Deployment(Layout layout, Fault fault, Path folder, Programs programs) throws IOException {
        this(layout, Launch.CONFIGURED, fault, folder, programs);
    }

    Deployment(Layout layout, Launch launch, Fault fault, Path folder, Programs programs) throws IOException {
        this.launch = launch;
        this.fault = fault;
        this.folder = folder;
        Path servers = Files.createDirectory(folder.resolve("servers"));
        disk = fault == Fault.DISK_FILLS ? Optional.of(new SmallDisk(servers)) : Optional.empty();
        try {
            nodes = launch == Launch.CONFIGURED
                    ? new ClusterNodes(servers, layout, environment(programs), PackagedService.arguments(), SETTINGS)
                    : ClusterNodes.single(servers, session(), ReadmeServer.command(launch, servers));
        } catch (RuntimeException | AssertionError e) {
            disk.ifPresent(SmallDisk::close);
            throw e;
        }
        holderHost = nodes.addHost("holders", "10.77.0.20");
        successorHost = nodes.addHost("next", "10.77.0.21");
        proxyHost = nodes.addHost("proxy", PROXY_ADDRESS);
        if (fault.target == Fault.Target.SHARED_HOST) {
            // All other namespaces have the identity of this machine, so the holders count as the server's neighbours.
            successorHost.changeBootId(folder);
        }
        if (layout == Layout.THREE_NODES) {
            leader = nodes.leader();
            Fault.Target target = fault.target;
            holderNode = target == Fault.Target.LEADER
                            || target == Fault.Target.SHARED_HOST
                            || target == Fault.Target.CLIENT_PORT
                    ? leader
                    : nodes.others(leader).get(0);
            // Successors stay clear of a firewall, because the server would take them for clients that were cut off.
            otherNodes = nodes.others(holderNode).stream()
                    .sorted(Comparator.comparing(node -> fault.isFirewall() && node.equals(leader)))
                    .toList();
        } else {
            holderNode = nodes.names().get(0);
            leader = holderNode;
            otherNodes = List.of();
        }
    }

    private List<String> environment(Programs programs) {
        List<String> words = new ArrayList<>(List.of(
                "LD_PRELOAD=" + programs.hangingDisk(),
                "HANGING_DISK=" + hangingDiskLink(),
                "SLOW_DISK=" + slowDiskLink()));
        if (fault.target == Fault.Target.SHARED_HOST) {
            words.addAll(OutsideContainer.WRAPPER);
        }
        words.addAll(session());
        return words;
    }

    private List<String> session() {
        return fault.restartsAtOnce() ? PREFERRED_SESSION : OWN_SESSION;
    }

    /** Returns the milliseconds for which a server that is stopped keeps serving its holders. Only the chart drains. */
    long drainMillis() {
        return launch == Launch.CHART && fault.isPlanned()
                ? DefaultPod.drainTimeout().toMillis()
                : 0;
    }

    /** Whether a client must run on the server's host. Other hosts need a token for HTTP, which is a setting. */
    boolean needsServerHost(Client client) {
        return launch != Launch.CONFIGURED && client.usesHttp();
    }

    /**
     * Lets the holders reach only their own node, or all nodes again. A node that has just started can be so slow that
     * a client moves on to another one, where the fault would have a different effect on it.
     */
    void confineHolders(boolean isConfined) {
        for (String node : otherNodes) {
            holderHost.run("ip", "route", isConfined ? "add" : "delete", "unreachable", nodes.address(node));
        }
    }

    boolean hasPlannedLeader() {
        return otherNodes.isEmpty() || nodes.leader().equals(leader);
    }

    /** Undoes an election during the start of the clients, after which the fault would strike the wrong node. */
    void restoreLeader() {
        if (hasPlannedLeader()) {
            return;
        }
        await(leader + " to lead again").atMost(Job.START_LIMIT).until(() -> {
            nodes.requestLeadership(leader, OPERATOR_TOKEN);
            // No lease expires during this time after an election.
            Pause.until(System.currentTimeMillis() + Timers.NODE_LEASE);
            return nodes.leader().equals(leader);
        });
    }

    /** Records the term from which {@link #extraElections} counts. */
    void markTerm() {
        if (countsElections()) {
            termBeforeFault = nodes.term(otherNodes.get(0));
        }
    }

    /** Returns how many more elections the cluster has held than its fault needs. */
    int extraElections() {
        int needed = fault.target == Fault.Target.LEADER || fault.target == Fault.Target.SHARED_HOST ? 1 : 0;
        return countsElections() ? Math.max(0, nodes.term(otherNodes.get(0)) - termBeforeFault - needed) : 0;
    }

    /** An election prolongs leases. No job waits for a lease to end after a fault of another node. */
    private boolean countsElections() {
        return !otherNodes.isEmpty()
                && fault.target != Fault.Target.OTHER_NODE
                && fault.target != Fault.Target.ALL_NODES;
    }

    /** Waits until the nodes have stopped their heartbeats, which can hide a fault from them. */
    void awaitIdle() {
        for (String node : nodes.names()) {
            await(node + " to become idle")
                    .atMost(Job.START_LIMIT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> nodes.curl(node, "/actuator/prometheus", "-m30")
                            .lines()
                            .anyMatch(line -> line.matches("flom_cluster_quiescent.* 1.0")));
        }
    }

    boolean isReady(String node) {
        return nodes.curl(node, "/actuator/health/readiness", "-fm30").contains("\"UP\"");
    }

    /** Returns the disk of a cell whose disk fills up. */
    SmallDisk disk() {
        return disk.orElseThrow();
    }

    /** Makes the next start of the holders' node follow a reboot. */
    void rebootHolderNode() throws IOException {
        nodes.host(holderNode).changeBootId(folder);
    }

    /** Makes the next start as slow as the first one after a package upgrade. A new image has its own archive. */
    void removeClassArchive() {
        if (launch == Launch.CONFIGURED) {
            nodes.install(holderNode, List.of("-jar", PackagedService.jar().toString()), SETTINGS);
        }
    }

    List<String> successorServers() {
        List<String> all = allServers();
        return all.size() == 1 ? all : all.subList(1, all.size());
    }

    /** Returns the addresses of the servers, beginning with that of the holders' node. */
    List<String> allServers() {
        return Stream.concat(Stream.of(holderNode), otherNodes.stream())
                .map(nodes::address)
                .toList();
    }

    void startProxy() throws IOException {
        // The proxy takes a server out of service if its very first check fails or is slow.
        for (String name : nodes.names()) {
            await().atMost(Job.START_LIMIT).pollDelay(Duration.ZERO).until(() -> isReady(name));
        }
        Haproxy.startOn(proxyHost, folder, allServers());
    }

    /** Kills the proxy and starts a new one, as a service manager would. */
    void replaceProxy() throws IOException {
        proxyHost.signalAll("KILL");
        startProxy();
    }

    /** Revokes locks with one process, because more would start slowly while the first jobs are being stopped. */
    void revoke(List<String> tokens) {
        String output = nodes.curl(
                holderNode,
                "/api/v1/locks/{" + String.join(",", tokens) + "}?reason=test",
                "-m30",
                "-XDELETE",
                "-o/dev/null",
                "-w%{time_total}\\n",
                "-HAuthorization: Bearer " + OPERATOR_TOKEN);
        revocationMillis = output.lines()
                .map(seconds -> (long) (Double.parseDouble(seconds) * 1000))
                .toList();
        assertThat(revocationMillis).hasSameSizeAs(tokens);
    }

    /** Returns the milliseconds that {@link #revoke} spent on the locks before this one, or 0 for any other fault. */
    long revocationDelay(int index) {
        return revocationMillis.stream().limit(index).mapToLong(Long::longValue).sum();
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

    /** Lets frozen clients and a hanging disk continue. */
    void resume() throws IOException {
        holderHost.signalAll("CONT");
        Files.deleteIfExists(hangingDiskLink());
    }

    boolean hasHangingDisk() {
        return Files.isSymbolicLink(hangingDiskLink());
    }

    /** Returns what the servers have logged since their last start, without the lines that every start repeats. */
    String logs() {
        return nodes.names().stream()
                .flatMap(name -> nodes.log(name).lines().map(line -> name + ": " + line))
                .filter(line -> !line.contains("StartReport") && !line.contains("is now at level"))
                .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() throws IOException {
        try {
            nodes.close();
        } finally {
            disk.ifPresent(SmallDisk::close);
        }
    }
}
