package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import io.flomd.network.RunningProcess;
import io.flomd.testing.FreePorts;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Runs HAProxy. An instance listens on loopback, distributes connections round-robin and closes idle ones. */
public final class Haproxy implements AutoCloseable {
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

    /**
     * Starts a proxy on a simulated host, and waits until it listens. It forwards the default lock and HTTP ports to
     * the first server that is ready, with the health checks that networking.md requires. Its idle timeout is an hour,
     * so that it does not detect a lost client for the server.
     */
    public static void startOn(Host host, Path folder, List<String> servers) throws IOException {
        StringBuilder text = new StringBuilder("""
                defaults
                    mode tcp
                    maxconn 200
                    timeout connect 5s
                    timeout client 1h
                    timeout server 1h
                    option redispatch
                    option httpchk GET /actuator/health/readiness HTTP/1.1
                    http-check send hdr Host localhost
                    default-server fastinter 500ms
                """);
        for (int port : List.of(28_015, 8080)) {
            text.append("listen port%d\n    bind :%d\n".formatted(port, port));
            for (String server : servers) {
                String role = server.equals(servers.get(0)) ? "" : " backup";
                text.append("    server %s %s:%d check port 8080%s\n".formatted(server, server, port, role));
            }
        }
        Path config = Files.writeString(folder.resolve("haproxy.cfg"), text);
        RunningProcess proxy = host.start("haproxy", "-db", "-f", config.toString());
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(host.run("ss", "-ltn")).as(proxy::text).contains(":8080"));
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
