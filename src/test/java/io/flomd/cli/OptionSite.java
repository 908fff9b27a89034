package io.flomd.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.flomd.engine.EngineClock;
import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.wire.FlomMessage;
import io.flomd.wire.MessageWriter;
import io.flomd.wire.TableIdentity;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The servers that {@link OptionPairsTest} runs flom against: a lock server on a socket and on TCP, a discovery
 * responder, and an HTTP service that records its requests.
 */
final class OptionSite implements AutoCloseable {
    /**
     * The addresses of the servers. The socket path and the URL are also configured in the file {@code .flom} in the
     * home directory.
     */
    record Addresses(Path home, Path socket, int port, int discoveryPort, String url) {}

    final Addresses up;
    /** Addresses at which nothing listens. */
    final Addresses down;

    private final TestServer server;
    private final DatagramSocket discovery = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, String> requestsByToken = new ConcurrentHashMap<>();

    OptionSite(Path folder) throws IOException {
        Path socket = folder.resolve("socket");
        ServerSettings settings = TestServer.with(TestServer.settings("127.0.0.1"), "socketPath", socket.toString());
        server = new TestServer(
                settings,
                EngineClock.WALL,
                LockLimits.INITIAL.with(TableLimit.LEASES, 100_000),
                ZoneOffset.UTC,
                (command, effects) -> {});
        http.createContext("/", this::answer);
        http.start();
        Thread responder = new Thread(this::answerQueries, "discovery");
        responder.setDaemon(true);
        responder.start();
        up = addresses(
                folder.resolve("up"),
                socket,
                server.address().getPort(),
                discovery.getLocalPort(),
                http.getAddress().getPort(),
                60_000);
        down = addresses(
                folder.resolve("down"),
                folder.resolve("absent/socket"),
                FreePorts.one(),
                FreePorts.one(),
                FreePorts.one(),
                1);
    }

    private static Addresses addresses(
            Path home, Path socket, int port, int discoveryPort, int httpPort, int discoveryMillis) throws IOException {
        String url = "http://127.0.0.1:" + httpPort;
        Files.writeString(Files.createDirectory(home).resolve(".flom"), """
                [Daemon]
                SocketName=%s
                UnicastPort=%d
                MulticastPort=%d
                Lifespan=0
                [Network]
                DiscoveryTimeout=%d
                ReconnectTimeout=0
                [Monitor]
                ShowUrl=%s
                """.formatted(
                        socket, FreePorts.one(), FreePorts.one(), discoveryMillis, url));
        return new Addresses(home, socket, port, discoveryPort, url);
    }

    /** Returns the HTTP requests that were sent with this token, each as its method, target and body. */
    String requests(String token) {
        return requestsByToken.getOrDefault("Bearer " + token, "");
    }

    private void answer(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String request = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + body + "\n";
        requestsByToken.merge(exchange.getRequestHeaders().getFirst("Authorization"), request, String::concat);
        exchange.getResponseHeaders().set("Connection", "close");
        boolean isForJobList = exchange.getRequestURI().getPath().matches("/api/v1/(info|jobs)");
        byte[] answer =
                (isForJobList ? "{\"ready\":true,\"items\":[],\"total\":0}" : "{}").getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    private void answerQueries() {
        byte[] answer = MessageWriter.encode(new FlomMessage.DiscoverAnswer(
                "127.0.0.1",
                server.address().getPort(),
                new TableIdentity("table", TableIdentity.Kind.SINGLE, "production", true),
                false));
        DatagramPacket query = new DatagramPacket(new byte[1024], 1024);
        try {
            while (true) {
                discovery.receive(query);
                discovery.send(new DatagramPacket(answer, answer.length, query.getSocketAddress()));
            }
        } catch (IOException closed) {
            // The socket was closed at the end of the test.
        }
    }

    @Override
    public void close() {
        discovery.close();
        http.stop(0);
        server.close();
    }
}
