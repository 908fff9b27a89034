package io.flomd.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the response time of HTTP queries on a large table, and how much continuous queries delay a lock client.
 * Three kinds of round alternate: without queries, with queries to another server on the same machine, and with queries
 * to the same server. The second kind shows the cost of competing for processors, and the third adds the cost within
 * the server.
 *
 * <p>Usage: {@code ViewsBesideLocks flomd.jar [locks [path...]]}. Each lock has two waiters. The default paths are
 * typical queries of an operator.
 */
public final class ViewsBesideLocks {
    private static final List<String> OPERATOR_QUERIES = List.of(
            "/api/v1/resources",
            "/api/v1/resources?sort=longestWait",
            "/api/v1/resources?sort=waiters&limit=500",
            "/api/v1/resources?contains=99&waiting=true",
            "/api/v1/resources?address=127.0.0.1&sort=longestHold",
            "/api/v1/resources/held0x1",
            "/api/v1/info");

    private static final int HEAP_MEGABYTES = 1_500;
    private static final int LOCKS_PER_CONNECTION = 10_000;
    private static final int WAITERS_PER_LOCK = 2;
    private static final int ROUNDS = 4;
    /** The number of rounds that warm up the JIT compiler. */
    private static final int WARM_UP_ROUNDS = 2;

    private static final int SAMPLES = 25_000;
    private static final int EVENTS = 50;

    private ViewsBesideLocks() {}

    public static void main(String[] arguments) throws Exception {
        int locks = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 100_000;
        List<String> paths = arguments.length > 2 ? List.of(arguments).subList(2, arguments.length) : OPERATOR_QUERIES;
        try (ServerProcess server = new ServerProcess(HEAP_MEGABYTES, arguments[0]);
                ServerProcess other = new ServerProcess(HEAP_MEGABYTES, arguments[0])) {
            List<LoadClient> holders = fill(server, locks);
            holders.addAll(fill(other, locks));
            try (LoadClient client = new LoadClient(server.lockPort(), 1, "other");
                    Viewer viewer = new Viewer(server.httpPort(), paths);
                    Viewer otherViewer = new Viewer(other.httpPort(), paths)) {
                for (int round = 0; round < WARM_UP_ROUNDS; round++) {
                    measureDuringQueries(client, otherViewer);
                    measureDuringQueries(client, viewer);
                }
                viewer.discardMeasurements();
                List<Waits> without = new ArrayList<>();
                List<Waits> elsewhere = new ArrayList<>();
                List<Waits> here = new ArrayList<>();
                for (int round = 0; round < ROUNDS; round++) {
                    without.add(measure(client));
                    elsewhere.add(measureDuringQueries(client, otherViewer));
                    here.add(measureDuringQueries(client, viewer));
                }
                System.out.printf(
                        "lock+unlock beside %d locks held and %d awaited, medians of %d rounds:%n",
                        locks, locks * WAITERS_PER_LOCK, ROUNDS);
                print("without views", without);
                print("with views of another server", elsewhere);
                print("with views of this server", here);
                for (int path = 0; path < paths.size(); path++) {
                    print(paths.get(path), viewer.micros(path));
                }
            }
            try (LoadClient client = new LoadClient(server.lockPort(), 1, "streamed")) {
                print("from a grant to its event", events(client, server.httpPort()));
            }
            for (LoadClient holder : holders) {
                holder.close();
            }
        }
    }

    /** How long a client waited for its locks in one round, in nanoseconds. */
    private record Waits(long p99, long slowest) {}

    private static void print(String what, List<Waits> rounds) {
        System.out.printf(
                "%-55s 99th of 100 %5.0f us, slowest %5.1f ms%n",
                what,
                median(rounds.stream().mapToLong(Waits::p99).toArray()) / 1e3,
                median(rounds.stream().mapToLong(Waits::slowest).toArray()) / 1e6);
    }

    private static void print(String what, long[] micros) {
        System.out.printf(
                "%-55s median %5.1f ms, 99th of 100 %5.1f ms, slowest %5.1f ms (%d)%n",
                what,
                median(micros) / 1e3,
                micros[micros.length * 99 / 100] / 1e3,
                micros[micros.length - 1] / 1e3,
                micros.length);
    }

    private static long median(long[] values) {
        Arrays.sort(values);
        return values[values.length / 2];
    }

    /**
     * Opens connections that hold the given number of locks, and further connections that wait for each of them. The
     * caller must keep the result, because the connections close when they are garbage collected.
     */
    private static List<LoadClient> fill(ServerProcess server, int locks) throws IOException {
        List<LoadClient> clients = new ArrayList<>();
        for (int i = 0; i < locks / LOCKS_PER_CONNECTION; i++) {
            for (int place = 0; place <= WAITERS_PER_LOCK; place++) {
                LoadClient client = new LoadClient(server.lockPort(), 1, null);
                client.hold(LOCKS_PER_CONNECTION, "held" + i + "x");
                clients.add(client);
            }
        }
        return clients;
    }

    private static Waits measureDuringQueries(LoadClient client, Viewer viewer) throws IOException {
        viewer.start();
        Waits waits = measure(client);
        viewer.stop();
        return waits;
    }

    private static Waits measure(LoadClient client) throws IOException {
        long[] nanos = new long[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) {
            long start = System.nanoTime();
            client.lockAndUnlock();
            nanos[i] = System.nanoTime() - start;
        }
        Arrays.sort(nanos);
        return new Waits(nanos[SAMPLES * 99 / 100], nanos[SAMPLES - 1]);
    }

    /** Measures the time from a lock request until its release event arrives on the event stream, in microseconds. */
    private static long[] events(LoadClient client, int httpPort) throws IOException {
        long[] micros = new long[EVENTS];
        URI address = URI.create("http://127.0.0.1:" + httpPort + "/api/v1/events?name=streamed");
        try (BufferedReader events =
                new BufferedReader(new InputStreamReader(address.toURL().openStream(), StandardCharsets.UTF_8))) {
            events.readLine();
            for (int i = 0; i < EVENTS; i++) {
                long start = System.nanoTime();
                client.lockAndUnlock();
                while (!events.readLine().equals("event: released")) {}
                micros[i] = (System.nanoTime() - start) / 1000;
            }
        }
        return micros;
    }
}
