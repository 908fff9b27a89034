package io.flomd.benchmark;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Measures how much waiting HTTP long polls slow down TCP clients. It alternates between an empty server and a server
 * on which POLLS HTTP requests wait for one lock.
 *
 * <p>Usage: {@code PollsBesideLocks flomd.jar POLLS SECONDS}
 */
public final class PollsBesideLocks {
    private static final int WARM_UP_SECONDS = 10;

    private PollsBesideLocks() {}

    public static void main(String[] arguments) throws Exception {
        int polls = Integer.parseInt(arguments[1]);
        List<SocketChannel> clients = new ArrayList<>();
        try (ServerProcess awaited = new ServerProcess(arguments[0], "--flom.lease.max-polls=" + polls);
                ServerProcess empty = new ServerProcess(arguments[0]);
                LoadClient one = new LoadClient(awaited.lockPort(), 1, null);
                LoadClient other = new LoadClient(empty.lockPort(), 1, null)) {
            for (int i = 0; i <= polls; i++) {
                clients.add(ask(awaited.httpPort(), i == 0 ? "ttl=1h" : "ttl=30s&wait=1h&poll=5m"));
                if (i == 0) {
                    clients.get(0).read(ByteBuffer.allocate(1));
                }
            }
            while (!info(awaited.httpPort()).contains("\"waiters\":" + polls + "}")) {
                Thread.onSpinWait();
            }
            CrowdedServer.measure(one, other, WARM_UP_SECONDS);
            long[][] nanos = CrowdedServer.measure(one, other, Integer.parseInt(arguments[2]));
            if (!info(awaited.httpPort()).contains("\"waiters\":" + polls + "}")) {
                throw new IllegalStateException("some wait no more");
            }
            for (int percent : new int[] {50, 99}) {
                double with = CrowdedServer.percentile(nanos[0], percent) / 1e3;
                double without = CrowdedServer.percentile(nanos[1], percent) / 1e3;
                System.out.printf(
                        "p%d of lock+unlock: %.0f us beside %d requests that wait, %.0f us without; %.2f times%n",
                        percent, with, polls, without, with / without);
            }
        } finally {
            for (SocketChannel client : clients) {
                client.close();
            }
        }
    }

    /** Opens a connection that requests the contended lock with a new lease. */
    private static SocketChannel ask(int port, String times) throws IOException {
        String form = "resource=/awaited&" + times;
        SocketChannel client = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
        client.write(
                StandardCharsets.US_ASCII.encode("PUT /api/v1/lease/locks/1 HTTP/1.1\r\nHost: localhost\r\nFlom-Lease: "
                        + UUID.randomUUID() + "\r\nContent-Length: " + form.length() + "\r\n\r\n" + form));
        return client;
    }

    private static String info(int port) throws IOException {
        try (var in =
                URI.create("http://127.0.0.1:" + port + "/api/v1/info").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
