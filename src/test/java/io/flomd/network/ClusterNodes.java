package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A cluster of flomd processes, by default three, each in its own network namespace with its own host name. Test
 * clients connect through Unix domain sockets, which network partitions do not affect. Programs on other hosts connect
 * over TCP.
 */
public final class ClusterNodes implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final int LOG_PORT = 28_016;
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"(n\\d)\"");
    private static final Pattern READY = Pattern.compile("\"ready\":true");
    private static final Pattern TERM = Pattern.compile("\"term\":(\\d+)");
    private static final Pattern LEVEL = Pattern.compile("\"level\":(\\d+)");

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Switch lan;
    private final Path root;
    private final List<String> names;
    private final Layout layout;
    private final List<String> environment;
    private final Map<String, Host> hosts = new TreeMap<>();
    private final Map<String, Installation> installed = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, RunningProcess> processes = new TreeMap<>();

    /** How many servers there are, and whether they store their locks. */
    public enum Layout {
        IN_MEMORY,
        ONE_NODE,
        THREE_NODES
    }

    /**
     * The build and the settings with which a node is started.
     *
     * @param build the arguments of {@code java} that precede the service's own arguments
     * @param settings additional arguments for the service
     */
    private record Installation(List<String> build, List<String> settings) {}

    /**
     * Starts all nodes and waits until they accept clients.
     *
     * @param settings additional arguments for every node
     */
    ClusterNodes(Path root, String... settings) {
        this(root, PackagedService.arguments(), settings);
    }

    /**
     * Creates nodes that run another build of the service. {@code build} holds the arguments of {@code java} that
     * select that build.
     */
    ClusterNodes(Path root, List<String> build, String... settings) {
        this(root, Layout.THREE_NODES, List.of(), build, settings);
    }

    /** Creates servers in any layout. {@code environment} holds their additional variables as {@code NAME=VALUE}. */
    public ClusterNodes(Path root, Layout layout, List<String> environment, List<String> build, String... settings) {
        this.root = root;
        this.layout = layout;
        this.environment = environment;
        names = layout == Layout.THREE_NODES ? List.of("n1", "n2", "n3") : List.of("n1");
        lan = networks.network("lan");
        for (String name : names) {
            hosts.put(name, networks.host(name));
            plug(name, "10.77.0." + name.substring(1));
            install(name, build, settings);
        }
        try {
            names.forEach(this::start);
            names.forEach(this::awaitReady);
        } catch (RuntimeException | AssertionError e) {
            networks.close();
            throw e;
        }
    }

    private void plug(String name, String address) {
        hosts.get(name).plug(lan, "eth0", address + "/24");
        addresses.put(name, address);
        String known = addresses.entrySet().stream()
                .map(host -> host.getValue() + " " + host.getKey() + ".test\n")
                .collect(Collectors.joining());
        try {
            Files.writeString(namesFile(), "127.0.0.1 localhost\n" + known);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the hosts file with which the nodes resolve each other's names. */
    private Path namesFile() {
        return root.resolve("hosts");
    }

    public String address(String name) {
        return addresses.get(name);
    }

    /** Kills a node without closing its connections, and gives its host a new IP address. */
    void moveHost(String name) {
        hosts.get(name).unplug("eth0");
        kill(name);
        plug(name, "10.77.0.1" + name.substring(1));
    }

    public List<String> names() {
        return names;
    }

    /** Returns the names of all nodes except the given ones. */
    public List<String> others(String... than) {
        return names.stream().filter(name -> !List.of(than).contains(name)).toList();
    }

    /** Creates an additional host from which every node can be reached. */
    Host clientHost() {
        return addHost("clients", "10.77.0.9");
    }

    /** Creates an additional host with an address in the nodes' network, 10.77.0.0/24. */
    public Host addHost(String name, String address) {
        Host host = networks.host(name);
        host.plug(lan, "eth0", address + "/24");
        return host;
    }

    /** Returns the host of a node. */
    public Host host(String name) {
        return hosts.get(name);
    }

    /** Makes the switch silently drop all frames from and to a host. */
    public void isolate(Host host) {
        lan.setForwarding(host, "eth0", false);
    }

    /** Undoes {@link #isolate}. */
    public void reconnect(Host host) {
        lan.setForwarding(host, "eth0", true);
    }

    /** Returns the addresses of all nodes as a comma-separated list for clients, with the given node first. */
    String addresses(String first) {
        return Stream.concat(Stream.of(first), others(first).stream())
                .map(this::address)
                .collect(Collectors.joining(","));
    }

    /** Returns a node's data directory. */
    public Path directory(String name) {
        return root.resolve(name);
    }

    /** Returns the Unix domain socket on which a node accepts clients. */
    Path socket(String name) {
        return root.resolve(name + ".sock");
    }

    /** Sets the build and the settings that a node will use from its next start. */
    void install(String name, List<String> build, String... settings) {
        installed.put(name, new Installation(build, List.of(settings)));
    }

    public void start(String name) {
        processes.put(name, hosts.get(name).start(command(name).toArray(new String[0])));
    }

    /** Returns the command line of a node. */
    public List<String> command(String name) {
        String members =
                names.stream().map(member -> member + "=" + logAddress(member)).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(environment);
        command.addAll(List.of(
                Jvm.program(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + namesFile()));
        Installation installation = installed.get(name);
        command.addAll(installation.build());
        command.addAll(List.of(
                "--flom.daemon.unicast-address=" + address(name),
                "--flom.daemon.socket-name=" + socket(name),
                "--flom.discovery.enabled=false"));
        if (layout != Layout.IN_MEMORY) {
            command.add("--flom.cluster.data-directory=" + directory(name));
        }
        if (layout == Layout.THREE_NODES) {
            command.addAll(List.of(
                    "--flom.cluster.members=" + members,
                    "--flom.cluster.node=" + name,
                    "--flom.cluster.secret=correct horse battery"));
        }
        command.addAll(installation.settings());
        return command;
    }

    public void awaitReady(String name) {
        try {
            await(name + " to take clients")
                    .atMost(START_LIMIT)
                    .pollInterval(Duration.ofMillis(300))
                    .until(() -> isReady(name));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(name + " takes no clients: " + report(name) + "\n" + log(name), e);
        }
    }

    private boolean isReady(String name) {
        String report = report(name);
        return layout == Layout.IN_MEMORY
                ? ask(name, "/actuator/health/readiness").contains("\"UP\"")
                : READY.matcher(report).find();
    }

    /** Returns a node's cluster status as JSON, or an empty string if it does not respond. */
    String report(String name) {
        RunningProcess process = processes.get(name);
        assertThat(ProcessHandle.of(process.pid()))
                .as(() -> name + " has ended:\n" + process.text())
                .hasValueSatisfying(running -> assertThat(running.isAlive()).isTrue());
        return ask(name, "/api/v1/cluster");
    }

    /** Sends an HTTP request to a node without a timeout, and returns the response body. */
    public String curl(String name, String path, String... options) {
        List<String> command = new ArrayList<>(List.of(
                "ip", "netns", "exec", hosts.get(name).namespace(), "curl", "-s", "http://127.0.0.1:8080" + path));
        command.addAll(List.of(options));
        return Commands.attempt(command).output();
    }

    /** Returns the address on which a node listens for other nodes. */
    static String logAddress(String name) {
        return name + ".test:" + LOG_PORT;
    }

    /** Returns the table level that a node reports. */
    int level(String name) {
        return awaitNumber(name, LEVEL);
    }

    /** Returns the Raft term that a node reports. */
    public int term(String name) {
        return awaitNumber(name, TERM);
    }

    private int awaitNumber(String name, Pattern field) {
        int[] found = new int[1];
        await(field + " at " + name).atMost(START_LIMIT).until(() -> {
            Matcher number = field.matcher(report(name));
            if (number.find()) {
                found[0] = Integer.parseInt(number.group(1));
            }
            return found[0] != 0;
        });
        return found[0];
    }

    /**
     * Returns a node's text listing of holders and waiters, including the header line. The list is empty if the node
     * does not respond.
     */
    public List<String> locks(String name) {
        return ask(name, "/locks", "-HAccept: text/plain")
                .lines()
                .map(line -> line.replaceAll(" +", " "))
                .toList();
    }

    /** Sends an HTTP request to a node and returns the response body, or an empty string after two seconds. */
    String ask(String name, String path, String... options) {
        List<String> command =
                new ArrayList<>(List.of("ip", "netns", "exec", hosts.get(name).namespace(), "curl", "-sm2"));
        command.addAll(List.of(options));
        command.add("http://127.0.0.1:8080" + path);
        return Commands.attempt(command).output();
    }

    /** Waits until a node reports a leader, and returns the leader's name. */
    public String leader() {
        String[] found = new String[1];
        await("a leader")
                .atMost(START_LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    for (String name : names) {
                        Matcher leader = LEADER.matcher(report(name));
                        if (leader.find()) {
                            found[0] = leader.group(1);
                        }
                    }
                    return found[0] != null;
                });
        return found[0];
    }

    public String follower() {
        return others(leader()).get(0);
    }

    /** Kills a node with SIGKILL. */
    public void kill(String name) {
        signal(name, "KILL");
        processes.get(name).awaitEnd(Duration.ofSeconds(10));
    }

    /** Suspends a node with SIGSTOP until {@link #thaw} is called. */
    public void freeze(String name) {
        signal(name, "STOP");
    }

    public void thaw(String name) {
        signal(name, "CONT");
    }

    /** Stops a node with SIGTERM, and returns its exit status. */
    public int stop(String name) {
        signal(name, "TERM");
        return awaitEnd(name);
    }

    /** Waits for a node to exit, and returns its exit status. */
    int awaitEnd(String name) {
        return processes.get(name).awaitEnd(START_LIMIT);
    }

    long pid(String name) {
        return processes.get(name).pid();
    }

    private void signal(String name, String signal) {
        Commands.run(
                List.of("kill", "-" + signal, Long.toString(processes.get(name).pid())));
    }

    /** Drops all packets from one node to another. The opposite direction is not affected. */
    public void cut(String from, String to) {
        hosts.get(from).run("ip", "route", "add", "blackhole", address(to) + "/32");
    }

    /** Removes all partitions. */
    void heal() {
        for (Host from : hosts.values()) {
            addresses
                    .values()
                    .forEach(to -> Commands.attempt(
                            List.of("ip", "-n", from.namespace(), "route", "del", "blackhole", to + "/32")));
        }
    }

    /**
     * Returns the status of the cluster and the locks as each node reports them, and the nodes' logs, to explain a
     * failure.
     */
    String describe() {
        return names.stream()
                .map(name -> name + ": " + ask(name, "/api/v1/cluster") + "\n" + ask(name, "/locks") + "\n" + log(name))
                .collect(Collectors.joining("\n"));
    }

    /** Returns what a node has logged since its last start. */
    public String log(String name) {
        return processes.get(name).text();
    }

    @Override
    public void close() throws IOException {
        networks.close();
    }
}
