package io.flomd.benchmark;

import io.flomd.network.RunningProcess;
import io.flomd.network.ServerLauncher;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/** A cluster of three packaged servers on this machine, with TLS between the nodes. */
final class NodeProcesses implements AutoCloseable {
    private static final int NODES = 3;
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final long PAUSE_NANOS = 20_000_000;

    private final String jar;
    private final int heapMegabytes;
    private final Path folder;
    private final String members;
    private final Map<String, ServerProcess> servers = new TreeMap<>();
    private final ServerLauncher launcher = new ServerLauncher();

    /**
     * Starts the nodes. Call {@link #awaitReady} to wait until they accept clients.
     *
     * @param folder the parent of the data directories, which are named after the nodes: n0, n1 and n2
     */
    NodeProcesses(String jar, int heapMegabytes, Path folder) throws IOException {
        this.jar = jar;
        this.heapMegabytes = heapMegabytes;
        this.folder = folder;
        members = ServerLauncher.members("127.0.0.1", FreePorts.some(NODES));
        for (int i = 0; i < NODES; i++) {
            start("n" + i);
        }
    }

    /** Starts a node and waits until its process is up. The node may not accept clients yet. */
    ServerProcess start(String name) throws IOException {
        int lockPort = FreePorts.one();
        int httpPort = FreePorts.one();
        List<String> command = new ArrayList<>(ServerProcess.command(heapMegabytes, jar, lockPort, httpPort));
        command.addAll(ServerLauncher.nodeSettings(members, name, folder.resolve(name)));
        command.add(ServerLauncher.SECRET);
        RunningProcess running = launcher.start(name, httpPort, command);
        running.await("that it is up", START_LIMIT, line -> line.contains(" is up after "));
        ServerProcess server = new ServerProcess(running.process(), lockPort, httpPort);
        servers.put(name, server);
        return server;
    }

    /** Kills a node. */
    void kill(String name) {
        launcher.kill(name);
    }

    /** Waits until all nodes accept clients. */
    void awaitReady() {
        while (!servers.keySet().stream().allMatch(launcher::isReady)) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    ServerProcess leader() {
        return servers.get(nameOfOne(true));
    }

    /** Returns the name of the leader if {@code leads} is true, and the name of a follower otherwise. */
    String nameOfOne(boolean leads) {
        String leader = launcher.leader();
        return servers.keySet().stream()
                .filter(name -> name.equals(leader) == leads)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        System.out.print(launcher.warnings());
        launcher.close();
    }
}
