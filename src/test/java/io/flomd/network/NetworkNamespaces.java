package io.flomd.network;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates simulated hosts and switches from Linux network namespaces, without changing anything outside them.
 * {@link #close} removes them and kills their processes, and so does a shutdown hook if the test run is aborted.
 */
public final class NetworkNamespaces implements AutoCloseable {
    private static final AtomicInteger SEQUENCE = new AtomicInteger();

    private final String prefix = "flomd-" + ProcessHandle.current().pid() + "-" + SEQUENCE.incrementAndGet() + "-";
    private final List<Host> hosts = new ArrayList<>();
    private final Thread remover = new Thread(this::removeAll);

    public NetworkNamespaces() {
        Runtime.getRuntime().addShutdownHook(remover);
    }

    /** Creates a host that has only a loopback interface. */
    public Host host(String name) {
        Host host = new Host(name, prefix + name);
        synchronized (hosts) {
            hosts.add(host);
        }
        host.create();
        return host;
    }

    /** Creates a switch to which hosts can be connected. */
    public Switch network(String name) {
        Host home = host(name);
        home.run("ip", "link", "add", "name", "bridge", "type", "bridge", "mcast_snooping", "0");
        home.run("ip", "link", "set", "bridge", "up");
        return new Switch(home);
    }

    private void removeAll() {
        synchronized (hosts) {
            hosts.forEach(Host::killProcesses);
            hosts.forEach(Host::delete);
            hosts.clear();
        }
    }

    @Override
    public void close() {
        removeAll();
        Runtime.getRuntime().removeShutdownHook(remover);
    }

    /** Returns the namespaces that this process has created and not yet removed. */
    public static List<String> leftOver() {
        String own = "flomd-" + ProcessHandle.current().pid() + "-";
        String[] names = new File("/run/netns").list((folder, name) -> name.startsWith(own));
        return names == null ? List.of() : List.of(names);
    }
}
