package io.flomd.client;

import static org.awaitility.Awaitility.await;

import io.flomd.network.RunningProcess;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** An HAProxy on loopback that distributes connections round-robin and closes idle ones. */
final class Haproxy implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final int port = FreePorts.one();
    private final RunningProcess process;

    /**
     * Starts the proxy and waits until a lock can be acquired through it.
     *
     * @param folder where its configuration is written
     * @param silence the idle timeout of connections
     * @param servers the ports of the servers
     */
    Haproxy(Path folder, Duration silence, List<Integer> servers) throws IOException {
        SystemRequirements.requirePrograms("haproxy");
        Path config = Files.writeString(
                folder.resolve("haproxy.cfg"),
                """
                defaults
                    mode tcp
                    timeout connect 5s
                    timeout client %s
                    timeout server %<s
                listen flomd
                    bind 127.0.0.1:%d
                """.formatted(silence.toSeconds() + "s", port)
                        + servers.stream()
                                .map(server -> "    server s" + server + " 127.0.0.1:" + server + "\n")
                                .collect(Collectors.joining()));
        process = RunningProcess.start("haproxy", List.of("haproxy", "-db", "-f", config.toString()));
        await().atMost(LIMIT).until(this::leadsToAServer);
    }

    private boolean leadsToAServer() {
        try (FlomClient client = new FlomClient(ClientSettings.of(address()))) {
            client.acquireUninterruptibly(LockRequest.of("/ready")).release();
            return true;
        } catch (FlomException notYet) {
            return false;
        }
    }

    /** Returns the address to which clients connect. */
    ServerAddress address() {
        return new ServerAddress.Tcp("127.0.0.1", port);
    }

    long pid() {
        return process.pid();
    }

    @Override
    public void close() {
        process.close();
    }
}
