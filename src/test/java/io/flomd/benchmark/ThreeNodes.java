package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.network.ServerLauncher;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A new cluster of flomd or of etcd on this host, with default settings. All nodes start at the same time. */
abstract class ThreeNodes implements AutoCloseable {
    static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(20);

    final List<Process> processes = new ArrayList<>();
    final ServerLauncher launcher = new ServerLauncher();
    private final List<Integer> ports = FreePorts.some(3 * NODES);

    int clientPort(int node) {
        return ports.get(node);
    }

    int peerPort(int node) {
        return ports.get(NODES + node);
    }

    int httpPort(int node) {
        return ports.get(2 * NODES + node);
    }

    /** Takes and releases a lock through this node; returns false if that fails. */
    abstract boolean tryLock(int node) throws IOException, InterruptedException;

    void awaitLock(int node) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!ProcessUsage.isListening(clientPort(node)) || !tryLock(node)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("node " + node + " granted no lock within " + TIMEOUT);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /**
     * Returns the comma-separated list of {@code name=address} pairs that both flomd and etcd accept as their member
     * list.
     */
    String members(String scheme) {
        return ServerLauncher.members(scheme + "127.0.0.1", ports.subList(NODES, 2 * NODES));
    }

    @Override
    public void close() {
        launcher.close();
    }

    final void start(int node, List<String> command) {
        processes.add(launcher.start("n" + node, httpPort(node), command).process());
    }

    static final class Flomd extends ThreeNodes {
        Flomd(InstalledRelease release, Path data) throws IOException {
            for (int node = 0; node < NODES; node++) {
                List<String> command = new ArrayList<>(release.command(clientPort(node), httpPort(node)));
                command.addAll(ServerLauncher.nodeSettings(members(""), "n" + node, data.resolve("n" + node)));
                command.add(ServerLauncher.SECRET);
                start(node, command);
            }
        }

        @Override
        boolean tryLock(int node) throws InterruptedException {
            ServerAddress server = new ServerAddress.Tcp("127.0.0.1", clientPort(node));
            try (FlomClient client = new FlomClient(ClientSettings.of(server));
                    HeldLock lock = client.acquire(LockRequest.of("node" + node))) {
                return true;
            } catch (FlomException notReady) {
                return false;
            }
        }

        int leader() {
            return Integer.parseInt(launcher.leader().substring(1));
        }
    }

    static final class Etcd extends ThreeNodes {
        Etcd(Path data) throws IOException {
            for (int node = 0; node < NODES; node++) {
                String peers = "http://127.0.0.1:" + peerPort(node);
                String clients = "http://127.0.0.1:" + clientPort(node);
                start(
                        node,
                        List.of(
                                "etcd",
                                "--name=n" + node,
                                "--data-dir=" + data.resolve("n" + node),
                                "--listen-peer-urls=" + peers,
                                "--initial-advertise-peer-urls=" + peers,
                                "--listen-client-urls=" + clients,
                                "--advertise-client-urls=" + clients,
                                "--initial-cluster=" + members("http://")));
            }
        }

        @Override
        boolean tryLock(int node) throws IOException, InterruptedException {
            String endpoint = "--endpoints=127.0.0.1:" + clientPort(node);
            return startSilently("etcdctl", endpoint, "lock", "node" + node, "true")
                            .waitFor()
                    == 0;
        }

        private static Process startSilently(String... command) throws IOException {
            return new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        }
    }
}
