package io.flomd.network;

import static org.awaitility.Awaitility.await;

import io.flomd.testing.InMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of flomd processes, by default three, each in its own network namespace with its own host name. Test
 * clients connect through Unix domain sockets, which network partitions do not affect. Programs on other hosts connect
 * over TCP.
 */
public final class ClusterNodes implements AutoCloseable {
    private static final int HTTP_PORT = 8080;
    private static final int LOG_PORT = 28_016;
    private static final Pattern TERM = Pattern.compile("\"term\":(\\d+)");
    private static final Pattern LEVEL = Pattern.compile("\"level\":(\\d+)");

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final Switch lan;
    private final Path root;
    private final List<String> names;
    private final Layout layout;
    private final List<String> environment;

    /** The command that replaces the build and all settings, unless it is empty. */
    private final List<String> fixedCommand;

    private final Map<String, Host> hosts = new TreeMap<>();
    private final Map<String, Installation> installed = new TreeMap<>();
    private final Map<String, String> addresses = new TreeMap<>();
    private final ServerLauncher servers = new ServerLauncher();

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

    /**
     * Creates servers in any layout. {@code environment} holds arguments of {@code env}: additional variables as
     * {@code NAME=VALUE}, and then any program that wraps the server.
     */
    public ClusterNodes(Path root, Layout layout, List<String> environment, List<String> build, String... settings) {
        this(root, layout, environment, new Installation(build, List.of(settings)), List.of());
    }

    /** Creates a persistent server that is started with exactly this command. */
    public static ClusterNodes single(Path root, List<String> environment, List<String> command) {
        return new ClusterNodes(root, Layout.ONE_NODE, environment, new Installation(List.of(), List.of()), command);
    }

    private ClusterNodes(
            Path root, Layout layout, List<String> environment, Installation installation, List<String> fixedCommand) {
        this.fixedCommand = fixedCommand;
        this.root = root;
        this.layout = layout;
        this.environment = environment;
        names = layout == Layout.THREE_NODES ? List.of("n1", "n2", "n3") : List.of("n1");
        lan = networks.network("lan");
        for (String name : names) {
            hosts.put(name, networks.host(name));
            plug(name, "10.77.0." + name.substring(1));
            installed.put(name, installation);
        }
        try {
            names.forEach(this::start);
            names.forEach(this::awaitReady);
        } catch (RuntimeException | AssertionError e) {
            servers.close();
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
    public Path socket(String name) {
        return root.resolve(name + ".sock");
    }

    /** Sets the build and the settings that a node will use from its next start. */
    public void install(String name, List<String> build, String... settings) {
        installed.put(name, new Installation(build, List.of(settings)));
    }

    public void start(String name) {
        servers.startOn(hosts.get(name), name, HTTP_PORT, command(name));
    }

    /** Returns the command line of a node. */
    public List<String> command(String name) {
        String members =
                names.stream().map(member -> member + "=" + logAddress(member)).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(List.of("env"));
        command.addAll(environment);
        if (!fixedCommand.isEmpty()) {
            command.addAll(fixedCommand);
            return command;
        }
        Installation installation = installed.get(name);
        List<String> build = new ArrayList<>(List.of("-Djdk.net.hosts.file=" + namesFile()));
        build.addAll(installation.build());
        command.addAll(ServerLauncher.command(build));
        command.add("--flom.daemon.unicast-address=" + address(name));
        command.add("--flom.daemon.socket-name=" + socket(name));
        if (layout == Layout.THREE_NODES) {
            command.addAll(ServerLauncher.nodeSettings(members, name, directory(name)));
            command.add(ServerLauncher.SECRET);
        } else if (layout == Layout.ONE_NODE) {
            command.add("--flom.cluster.data-directory=" + directory(name));
        }
        command.addAll(installation.settings());
        return layout == Layout.THREE_NODES || layout == Layout.ONE_NODE ? command : InMemory.unlessStored(command);
    }

    public void awaitReady(String name) {
        servers.awaitReady(name, () -> isReady(name));
    }

    private boolean isReady(String name) {
        return layout == Layout.IN_MEMORY || !fixedCommand.isEmpty()
                ? ask(name, "/actuator/health/readiness").contains("\"UP\"")
                : servers.isReady(name);
    }

    /** Returns a node's cluster status as JSON, or an empty string if it does not respond. */
    String report(String name) {
        return servers.report(name);
    }

    /** Sends an HTTP request to a node without a timeout, and returns the response body. */
    public String curl(String name, String path, String... options) {
        return hosts.get(name).curl(HTTP_PORT, path, options);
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
        await(field + " at " + name).atMost(ServerLauncher.LIMIT).until(() -> {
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
        return curl(
                name, path, Stream.concat(Stream.of("-m2"), Stream.of(options)).toArray(String[]::new));
    }

    /** Waits until a node reports a leader, and returns the leader's name. */
    public String leader() {
        return servers.leader();
    }

    /** Asks the cluster to make a node the leader. The cluster may refuse, so the caller must check the result. */
    public void requestLeadership(String name, String operatorToken) {
        curl(
                name,
                "/api/v1/cluster/leader?reason=test&node=" + name,
                "-m30",
                "-XPUT",
                "-HAuthorization: Bearer " + operatorToken);
    }

    public String follower() {
        return others(leader()).get(0);
    }

    /** Kills a node with SIGKILL. */
    public void kill(String name) {
        servers.kill(name);
    }

    /** Suspends a node with SIGSTOP until {@link #thaw} is called. */
    public void freeze(String name) {
        servers.signal(name, "STOP");
    }

    public void thaw(String name) {
        servers.signal(name, "CONT");
    }

    /** Stops a node with SIGTERM, and returns its exit status. */
    public int stop(String name) {
        return servers.stop(name);
    }

    /** Waits for a node to exit, and returns its exit status. */
    public int awaitEnd(String name) {
        return servers.process(name).awaitEnd(ServerLauncher.LIMIT);
    }

    public boolean isRunning(String name) {
        return servers.process(name).isAlive();
    }

    long pid(String name) {
        return servers.process(name).pid();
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
        return servers.log(name);
    }

    @Override
    public void close() throws IOException {
        servers.close();
        networks.close();
    }
}
