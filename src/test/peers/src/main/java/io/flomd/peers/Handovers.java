package io.flomd.peers;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;
import org.springframework.util.FileSystemUtils;

/**
 * Measures how fast one lock changes hands between eight clients, on servers that write each grant to disk. Requires
 * Redis and etcd.
 *
 * <p>Usage: {@code Handovers old.jar new.jar [rounds]}, where each jar is the {@code target/flomd.jar} of a packaged
 * build. Both servers get the same client library.
 */
public final class Handovers {
    private static final int CLIENTS = 8;
    private static final int WARM_UP_ROUNDS = 4;
    private static final long ROUND_NANOS = 1_500_000_000;

    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final Map<String, Callable<Round>> rows = new LinkedHashMap<>();

    /**
     * The result of one round.
     *
     * @param grants grants per second
     * @param handovers grants per second that went to another client than the previous one
     * @param entries log entries per handover
     */
    private record Round(double grants, double handovers, double entries) {}

    private Handovers() {}

    public static void main(String[] arguments) throws Exception {
        // The data must be on a disk, and /tmp may be in memory.
        Path folder = Files.createTempDirectory(Path.of("/var/tmp"), "flomd-handovers");
        int status = 1;
        try (Servers servers = new Servers(folder)) {
            Handovers run = new Handovers();
            run.addFlomd(servers, "old", Path.of(arguments[0]));
            run.addFlomd(servers, "new", Path.of(arguments[1]));
            int redis = servers.launch(
                    "redis",
                    (port, home) -> List.of(
                            "redis-server",
                            "--bind",
                            "127.0.0.1",
                            "--port",
                            "" + port,
                            "--save",
                            "",
                            "--appendonly",
                            "yes",
                            "--appendfsync",
                            "always"));
            run.add("Redisson", () -> Library.REDISSON.open(redis).named("job"), () -> Double.NaN);
            int etcd = servers.launch("etcd", (port, home) -> Servers.etcd(port));
            run.add("jetcd", () -> Library.JETCD.open(etcd).named("job"), () -> Double.NaN);
            run.rows.put("syncs of the disk", () -> sync(folder.resolve("syncs")));
            run.print(arguments.length > 2 ? Integer.parseInt(arguments[2]) : 7);
            status = 0;
        } catch (Exception e) {
            e.printStackTrace();
        }
        if (status == 0) {
            FileSystemUtils.deleteRecursively(folder);
        }
        // The threads of the libraries would keep the process alive.
        System.exit(status);
    }

    private void addFlomd(Servers servers, String build, Path jar) throws Exception {
        int http = Servers.freePort();
        int port = servers.launch(
                build,
                (free, home) -> List.of(
                        "sh",
                        jar.toAbsolutePath()
                                .resolveSibling("packages/flomd/usr/share/flomd/bin/flomd")
                                .toString(),
                        "--flom.daemon.unicast-port=" + free,
                        "--flom.discovery.enabled=false",
                        "--flom.admin.token-directory=",
                        "--flom.cluster.data-directory=data",
                        "--server.port=" + http));
        for (String name : List.of("job", "/jobs/one")) {
            for (boolean isLeased : new boolean[] {false, true}) {
                ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                        .lease(isLeased ? Duration.ofSeconds(30) : null)
                        .build();
                add(
                        build + ", " + name + (isLeased ? ", lease" : ""),
                        () -> NamedLock.of(new FlomClient(settings).lock(name)),
                        () -> entries(http));
            }
        }
    }

    private static double entries(int http) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + http + "/actuator/prometheus")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("flom_cluster_proposals_seconds_count"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void add(String title, Callable<NamedLock> client, Callable<Double> entries) throws Exception {
        List<NamedLock> locks = new ArrayList<>();
        while (locks.size() < CLIENTS) {
            locks.add(client.call());
        }
        rows.put(title, () -> compete(locks, entries));
    }

    private Round compete(List<NamedLock> locks, Callable<Double> entries) throws Exception {
        AtomicReference<NamedLock> holder = new AtomicReference<>();
        AtomicLong grants = new AtomicLong();
        AtomicLong handovers = new AtomicLong();
        double before = entries.call();
        long start = System.nanoTime();
        List<Future<?>> clients = new ArrayList<>();
        for (NamedLock lock : locks) {
            clients.add(threads.submit(() -> {
                while (System.nanoTime() - start < ROUND_NANOS) {
                    lock.lock().run();
                    grants.incrementAndGet();
                    handovers.addAndGet(lock.equals(holder.getAndSet(lock)) ? 0 : 1);
                    lock.unlock().run();
                }
                return null;
            }));
        }
        for (Future<?> client : clients) {
            client.get();
        }
        double seconds = (System.nanoTime() - start) / 1e9;
        return new Round(
                grants.get() / seconds, handovers.get() / seconds, (entries.call() - before) / handovers.get());
    }

    /** Writes into a preallocated file and syncs its data, as flomd's log does. */
    private static Round sync(Path file) throws IOException {
        int size = 1 << 20;
        int record = 128;
        try (FileChannel channel = FileChannel.open(Files.write(file, new byte[size]), StandardOpenOption.WRITE)) {
            channel.force(true);
            long syncs = 0;
            long start = System.nanoTime();
            while (System.nanoTime() - start < ROUND_NANOS) {
                channel.write(ByteBuffer.allocate(record), syncs++ * record % size);
                channel.force(false);
            }
            return new Round(syncs * 1e9 / (System.nanoTime() - start), Double.NaN, Double.NaN);
        }
    }

    private void print(int rounds) throws Exception {
        Map<String, List<Round>> results = new LinkedHashMap<>();
        for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
            for (Map.Entry<String, Callable<Round>> row : rows.entrySet()) {
                Round result = row.getValue().call();
                if (round >= 0) {
                    results.computeIfAbsent(row.getKey(), title -> new ArrayList<>())
                            .add(result);
                }
            }
        }
        System.out.println("| | grants/s | handovers/s | entries per handover |\n|---|---|---|---|");
        results.forEach((title, all) -> System.out.println(String.format(
                        Locale.ROOT,
                        "| %s | %,.0f | %,.0f | %.2f |",
                        title,
                        median(all, Round::grants),
                        median(all, Round::handovers),
                        median(all, Round::entries))
                .replace("NaN", "")));
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> figure) {
        return rounds.stream().mapToDouble(figure).sorted().toArray()[rounds.size() / 2];
    }
}
