package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.springframework.util.FileSystemUtils;

/**
 * Prints the memory of installed servers under light use: a standalone server, a persistent single server, and three
 * nodes. Each second, each server grants one lock on its lock port and one over HTTP. It is scraped every 15 seconds.
 *
 * <p>Usage: {@code LightUse flomd.jar [minutes]}
 */
public final class LightUse {
    private static final int SCRAPE_SECONDS = 15;
    private static final int REPORT_SECONDS = 300;
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private record Server(String name, Process process, int lockPort, int httpPort) {}

    private LightUse() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("flomd-light");
        try {
            List<Server> servers = start(InstalledRelease.of(Path.of(arguments[0]), folder.resolve("flomd")), folder);
            run(servers, 60 * (arguments.length > 1 ? Integer.parseInt(arguments[1]) : 60));
        } finally {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            FileSystemUtils.deleteRecursively(folder);
        }
    }

    private static List<Server> start(InstalledRelease release, Path folder) throws IOException, InterruptedException {
        List<Server> servers = new ArrayList<>();
        servers.add(single("standalone", release));
        servers.add(single("persistent", release, "--flom.cluster.data-directory=" + folder.resolve("data")));
        ThreeNodes cluster = new ThreeNodes.Flomd(release, folder);
        for (int node = 0; node < ThreeNodes.NODES; node++) {
            cluster.awaitLock(node);
            servers.add(new Server(
                    "node " + node, cluster.processes.get(node), cluster.clientPort(node), cluster.httpPort(node)));
        }
        return servers;
    }

    private static Server single(String name, InstalledRelease release, String... settings) throws IOException {
        List<Integer> ports = FreePorts.some(2);
        return new Server(
                name, release.startInstalled(ports.get(0), ports.get(1), settings), ports.get(0), ports.get(1));
    }

    private static void run(List<Server> servers, int seconds) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        for (int second = 1; second <= seconds; second++) {
            LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(second) - System.nanoTime());
            for (Server server : servers) {
                try {
                    use(server, second);
                } catch (IOException | FlomException failure) {
                    System.out.println(server.name + " failed in second " + second + ": " + failure);
                }
                if (second % REPORT_SECONDS == 0) {
                    System.out.printf(
                            Locale.ROOT,
                            "| %d min | %s | %d MB private | %d MB resident |%n",
                            second / 60,
                            server.name,
                            ProcessUsage.field(server.process, "status", "RssAnon:") / 1024,
                            ProcessUsage.field(server.process, "status", "VmRSS:") / 1024);
                }
            }
        }
    }

    private static void use(Server server, int second) throws IOException, InterruptedException {
        String name = "/jobs/" + server.lockPort + "/" + second;
        try (FlomClient client =
                new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.lockPort)))) {
            client.acquire(LockRequest.of(name)).close();
        }
        String secret = UUID.randomUUID().toString();
        send(server, "PUT", "/api/v1/lease/locks/1", secret, "ttl=30s&resource=/http" + name);
        send(server, "DELETE", "/api/v1/lease", secret, "");
        if (second % SCRAPE_SECONDS == 0) {
            send(server, "GET", "/actuator/prometheus", secret, "");
        }
    }

    private static void send(Server server, String method, String path, String secret, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.httpPort + path))
                .header("Flom-Lease", secret)
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.body());
        }
    }
}
