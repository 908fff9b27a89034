package io.flomd.peers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Runs one server of each kind as a separate process on loopback, with default settings and without discovery. */
final class Servers implements AutoCloseable {
    private static final long START_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int STOP_TIMEOUT_SECONDS = 10;

    /** Builds the command that runs a server on the given port, in its own directory. */
    interface Command {
        List<String> of(int port, Path folder) throws IOException, InterruptedException;
    }

    private final Map<Server, Integer> ports = new EnumMap<>(Server.class);
    private final List<Process> processes = new ArrayList<>();
    private final Path folder;

    /** @param folder the parent of each server's directory and log; the postgres user must be able to enter it */
    Servers(Path folder) {
        this.folder = folder;
        Runtime.getRuntime().addShutdownHook(new Thread(() -> processes.forEach(Process::destroy)));
    }

    /** Starts all servers and waits until they accept connections. */
    void start(Path flomdJar) throws IOException, InterruptedException {
        // Start the servers that must be installed first, so that a missing one is reported immediately.
        start(Server.REDIS, (port, home) -> List.of("redis-server", "--bind", "127.0.0.1", "--port", "" + port));
        start(Server.ETCD, (port, home) -> etcd(port));
        start(Server.POSTGRESQL, (port, home) -> Postgresql.command(home, port));
        Postgresql.createTables(port(Server.POSTGRESQL));
        start(Server.FLOMD, (port, home) -> flomd(flomdJar, port));
        start(Server.FLOMD_ON_DISK, (port, home) -> flomd(flomdJar, port, "--flom.cluster.data-directory=data"));

        start(Server.HAZELCAST, (port, home) -> JavaCommand.of(HazelcastMember.class.getName(), "" + port));
        start(Server.ZOOKEEPER, Servers::zookeeper);
    }

    int port(Server server) {
        return ports.get(server);
    }

    private static List<String> flomd(Path jar, int port, String... more) {
        List<String> command = new ArrayList<>(List.of(
                JavaCommand.PROGRAM,
                // The flomd script selects the same collector.
                "-XX:+UseSerialGC",
                "-jar",
                jar.toString(),
                "--flom.daemon.unicast-port=" + port,
                "--flom.discovery.enabled=false",
                "--server.port=0"));
        command.addAll(List.of(more));
        if (more.length == 0) {
            command.add("--flom.cluster.storage=memory");
        }
        return command;
    }

    static List<String> etcd(int port) throws IOException {
        String clients = "http://127.0.0.1:" + port;
        String peers = "http://127.0.0.1:" + freePort();
        return List.of(
                "etcd",
                "--data-dir=data",
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers,
                "--initial-cluster=default=" + peers);
    }

    private static List<String> zookeeper(int port, Path home) throws IOException {
        Files.writeString(home.resolve("zoo.cfg"), """
                dataDir=data
                clientPort=%d
                clientPortAddress=127.0.0.1
                tickTime=2000
                admin.enableServer=false
                """.formatted(port));
        return JavaCommand.of("org.apache.zookeeper.server.quorum.QuorumPeerMain", "zoo.cfg");
    }

    static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return free.getLocalPort();
        }
    }

    private void start(Server server, Command command) throws IOException, InterruptedException {
        ports.put(server, launch(server.name(), command));
    }

    /** Starts one server, and returns its port once it accepts connections. */
    int launch(String server, Command command) throws IOException, InterruptedException {
        int port = freePort();
        Path home = Files.createDirectory(folder.resolve(server));
        Path log = folder.resolve("server-" + server + ".txt");
        Process process = new ProcessBuilder(command.of(port, home))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        long limit = System.nanoTime() + START_NANOS;
        while (!listens(port)) {
            if (!process.isAlive() || System.nanoTime() > limit) {
                throw new IOException(server + " does not start: see " + log);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return port;
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Stops all servers and waits until they have exited. */
    @Override
    public void close() {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            process.onExit()
                    .completeOnTimeout(process, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            process.destroyForcibly().onExit().join();
        }
    }
}
