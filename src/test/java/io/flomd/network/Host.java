package io.flomd.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A simulated host, implemented as a network namespace. */
public final class Host {
    private final String name;
    private final String namespace;
    private final List<RunningProcess> processes = new ArrayList<>();
    private volatile List<String> wrapper = List.of();

    Host(String name, String namespace) {
        this.name = name;
        this.namespace = namespace;
    }

    public String name() {
        return name;
    }

    /** The name of the network namespace. */
    public String namespace() {
        return namespace;
    }

    void create() {
        Commands.run(List.of("ip", "netns", "add", namespace));
        run("ip", "link", "set", "lo", "up");
        // Turn off duplicate address detection, so that IPv6 addresses can be used immediately.
        run("sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0", "net.ipv6.conf.all.accept_dad=0");
    }

    /** Connects the host to a switch through a new interface with these addresses. */
    public void plug(Switch network, String interfaceName, String... addresses) {
        String port = network.port(this, interfaceName);
        cable(interfaceName, network.home(), port);
        network.home().run("ip", "link", "set", port, "master", "bridge", "up");
        configure(interfaceName, addresses);
    }

    /** Connects two hosts directly with a veth pair. */
    public void connect(String interfaceName, String address, Host other, String otherInterface, String otherAddress) {
        cable(interfaceName, other, otherInterface);
        configure(interfaceName, address);
        other.configure(otherInterface, otherAddress);
    }

    private void cable(String interfaceName, Host other, String otherInterface) {
        List<String> end = List.of("ip", "-n", namespace, "link", "add", interfaceName, "type", "veth");
        List<String> otherEnd = List.of("peer", "name", otherInterface, "netns", other.namespace);
        Commands.run(Stream.concat(end.stream(), otherEnd.stream()).toList());
    }

    private void configure(String interfaceName, String... addresses) {
        for (String address : addresses) {
            if (address.contains(":")) {
                run("ip", "addr", "add", address, "dev", interfaceName, "nodad");
            } else {
                run("ip", "addr", "add", address, "dev", interfaceName);
            }
        }
        run("ip", "link", "set", interfaceName, "up");
    }

    public void unplug(String interfaceName) {
        run("ip", "link", "del", interfaceName);
    }

    /** Adds a default route, which also applies to multicast. */
    public void defaultRoute(String... route) {
        List<String> command = new ArrayList<>(List.of("ip", "route", "add", "default"));
        command.addAll(Arrays.asList(route));
        run(command.toArray(new String[0]));
    }

    /** Runs a program on this host and returns its output. Fails the test if the exit status is not 0. */
    public String run(String... command) {
        return Commands.run(inside(command));
    }

    /** Sends an HTTP request to a port of this host. Returns the response body, or an empty string if there is none. */
    String curl(int port, String path, String... options) {
        List<String> command = inside("curl", "-s", "http://127.0.0.1:" + port + path);
        command.addAll(List.of(options));
        return Commands.attempt(command).output();
    }

    /** Starts a program on this host. It is killed when the {@link NetworkNamespaces} are closed. */
    public RunningProcess start(String... command) {
        RunningProcess process = RunningProcess.start(name, inside(command));
        synchronized (processes) {
            processes.add(process);
        }
        return process;
    }

    /** Sends a signal, such as {@code STOP}, to every process on this host, including those that have detached. */
    public void signalAll(String signal) {
        List<String> command = new ArrayList<>(List.of("kill", "-" + signal));
        Commands.attempt(List.of("ip", "netns", "pids", namespace))
                .output()
                .lines()
                .filter(line -> line.matches("\\d+"))
                .forEach(command::add);
        // The command fails if a process has exited in the meantime, but it still signals the others.
        Commands.attempt(command);
    }

    /** Gives the programs that start from now on a new boot ID, which is kept in a file in this folder. */
    public void changeBootId(Path folder) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "boot", ""), UUID.randomUUID() + "\n");
        // Each call of "ip netns exec" has its own mount namespace.
        wrapper = List.of(
                "sh", "-c", "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"", file.toString());
    }

    private List<String> inside(String... command) {
        List<String> whole = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        whole.addAll(wrapper);
        whole.addAll(Arrays.asList(command));
        return whole;
    }

    void killProcesses() {
        signalAll("KILL");
        synchronized (processes) {
            processes.forEach(RunningProcess::close);
            processes.clear();
        }
    }

    void delete() {
        Commands.attempt(List.of("ip", "netns", "del", namespace));
    }
}
