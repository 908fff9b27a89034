package io.flomd.benchmark;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.springframework.util.FileSystemUtils;

/**
 * Compares the startup time and the idle resource usage of two flomd builds and of etcd. Requires Linux, a C compiler,
 * etcd and etcdctl.
 *
 * <p>Startup and load are measured for one build at a time, in alternating order. Idle usage is measured for all three
 * clusters at the same time.
 *
 * <p>Usage: {@code StartAndIdle old.jar new.jar [rounds]}, where each jar is the {@code target/flomd.jar} of a packaged
 * build.
 */
public final class StartAndIdle {
    private static final Duration SETTLE_TIME = Duration.ofSeconds(45);
    private static final Duration IDLE_TIME = Duration.ofSeconds(30);
    private static final String LOAD = "own 64 1";
    private static final double SLICE_SECONDS = 0.25;
    private static final int SLICES = 40;
    private static final int FULL_SPEED_SLICES = 12;
    private static final double FULL_SPEED = 0.9;
    private static final double CLUSTER_LOAD_SECONDS = 10;

    private enum Row {
        IDLE_PROCESSOR("idle node of three, processor time", "%.1f %% of a core"),
        IDLE_MEMORY("idle node of three, memory (PSS)", "%.0f MB"),
        IDLE_WRITES("idle node of three, disk writes", "%.1f kB/s"),
        FIRST_LOCK("three new nodes, until the first lock", "%.1f s"),
        START_PERSISTENT("persistent server, until the first lock", "%.1f s"),
        START_JAR("in memory, until it listens: `java -jar`", "%.1f s"),
        START_ARCHIVE("in memory, until it listens: with the class archive", "%.1f s"),
        START_BY_FLOM("`flom` that starts its own server, until it has the lock", "%.1f s"),
        WARM_UP("after the start, until 64 clients get full speed", "%.1f s"),
        THROUGHPUT("in memory, 64 clients", "%,.0f locks/s"),
        LATENCY("in memory, 64 clients, p99", "%.1f ms"),
        CLUSTER_THROUGHPUT("three nodes, 64 clients", "%,.0f locks/s"),
        CLUSTER_LATENCY("three nodes, 64 clients, p99", "%.1f ms"),
        FAILOVER("leader killed, until another node grants a lock", "%.2f s");

        final String title;
        final String format;

        Row(String title, String format) {
            this.title = title;
            this.format = format;
        }
    }

    /** The samples of one program. */
    private static final class Column {
        private final Map<Row, List<Double>> samples = new EnumMap<>(Row.class);

        void add(Row row, double value) {
            samples.computeIfAbsent(row, key -> new ArrayList<>()).add(value);
        }

        double median(Row row) {
            return SideBySide.median(samples.get(row), value -> value);
        }

        String cell(Row row) {
            return samples.containsKey(row) ? String.format(Locale.ROOT, row.format, median(row)) : "";
        }
    }

    private final LoadPrograms programs = new LoadPrograms();
    private final Path folder = Files.createTempDirectory("flomd-start");
    private final List<InstalledRelease> releases = new ArrayList<>();
    private final List<Column> columns = List.of(new Column(), new Column(), new Column());

    private StartAndIdle() throws IOException, InterruptedException {}

    public static void main(String[] arguments) throws Exception {
        StartAndIdle run = new StartAndIdle();
        Runtime.getRuntime().addShutdownHook(new Thread(run::cleanUp));
        for (int build = 0; build < 2; build++) {
            run.releases.add(InstalledRelease.of(Path.of(arguments[build]), run.folder.resolve("build" + build)));
        }
        int rounds = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3;
        for (int round = 0; round < rounds; round++) {
            for (int build : List.of(round % 2, 1 - round % 2)) {
                run.measurePersistent(run.releases.get(build), run.columns.get(build));
                run.measureStandalone(run.releases.get(build), run.columns.get(build));
                run.measureBusyCluster(run.releases.get(build), run.columns.get(build));
            }
        }
        run.measureIdleClusters();
        run.print();
    }

    private void measurePersistent(InstalledRelease release, Column column) throws Exception {
        long start = System.nanoTime();
        int port = FreePorts.one();
        Process server = release.startInstalled(port, 0, "--flom.cluster.data-directory=" + dataDirectory());
        secondsUntilListening(server, port, start);
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)))) {
            client.acquire(LockRequest.of("first")).close();
            column.add(Row.START_PERSISTENT, secondsSince(start));
        }
        server.destroyForcibly().waitFor();
    }

    private void measureStandalone(InstalledRelease release, Column column) throws IOException, InterruptedException {
        int port = FreePorts.one();
        long start = System.nanoTime();
        Process plain = release.startJar(port, 0);
        column.add(Row.START_JAR, secondsUntilListening(plain, port, start));
        plain.destroyForcibly().waitFor();

        start = System.nanoTime();
        Process flom = release.startFlom(FreePorts.one());
        if (flom.inputReader().readLine() == null) {
            throw new IOException("flom got no lock");
        }
        column.add(Row.START_BY_FLOM, secondsSince(start));
        // The server that flom started would exit eventually. Kill it as soon as flom has exited, so that it does not
        // disturb the next measurement.
        List<ProcessHandle> started = flom.descendants().toList();
        flom.waitFor();
        started.forEach(ProcessHandle::destroyForcibly);

        port = FreePorts.one();
        start = System.nanoTime();
        Process installed = release.startInstalled(port, 0);
        column.add(Row.START_ARCHIVE, secondsUntilListening(installed, port, start));
        measureWarmUp(target(installed, port), column);
        installed.destroyForcibly().waitFor();
    }

    /**
     * Measures how long a new server takes to reach full speed. The load runs in short slices, and full speed is the
     * median throughput of the last slices.
     */
    private void measureWarmUp(LoadTarget server, Column column) throws IOException {
        List<LoadPrograms.Figures> slices = new ArrayList<>();
        List<Double> startSeconds = new ArrayList<>();
        long start = System.nanoTime();
        for (int slice = 0; slice < SLICES; slice++) {
            startSeconds.add(secondsSince(start));
            slices.add(programs.measure(server, LOAD, SLICE_SECONDS));
        }
        List<LoadPrograms.Figures> last = slices.subList(SLICES - FULL_SPEED_SLICES, SLICES);
        double fullSpeed = SideBySide.median(last, LoadPrograms.Figures::perSecond);
        int first = 0;
        while (slices.get(first).perSecond() < FULL_SPEED * fullSpeed) {
            first++;
        }
        column.add(Row.WARM_UP, startSeconds.get(first));
        column.add(Row.THROUGHPUT, fullSpeed);
        column.add(Row.LATENCY, SideBySide.median(last, LoadPrograms.Figures::p99) / 1e3);
    }

    private void measureBusyCluster(InstalledRelease release, Column column) throws IOException, InterruptedException {
        long start = System.nanoTime();
        try (ThreeNodes.Flomd cluster = new ThreeNodes.Flomd(release, dataDirectory())) {
            cluster.awaitLock(0);
            column.add(Row.FIRST_LOCK, secondsSince(start));
            cluster.awaitLock(1);
            cluster.awaitLock(2);

            int leader = cluster.leader();
            LoadTarget target = target(cluster.processes.get(leader), cluster.clientPort(leader));
            programs.measure(target, LOAD, CLUSTER_LOAD_SECONDS);
            LoadPrograms.Figures warm = programs.measure(target, LOAD, CLUSTER_LOAD_SECONDS);
            column.add(Row.CLUSTER_THROUGHPUT, warm.perSecond());
            column.add(Row.CLUSTER_LATENCY, warm.p99() / 1e3);

            leader = cluster.leader();
            start = System.nanoTime();
            cluster.processes.get(leader).destroyForcibly().waitFor();
            cluster.awaitLock((leader + 1) % ThreeNodes.NODES);
            column.add(Row.FAILOVER, secondsSince(start));
        }
    }

    private void measureIdleClusters() throws IOException, InterruptedException {
        List<ThreeNodes> clusters = new ArrayList<>();
        long start = System.nanoTime();
        ThreeNodes etcd = new ThreeNodes.Etcd(dataDirectory());
        etcd.awaitLock(0);
        columns.get(2).add(Row.FIRST_LOCK, secondsSince(start));
        for (InstalledRelease release : releases) {
            ThreeNodes flomd = new ThreeNodes.Flomd(release, dataDirectory());
            flomd.awaitLock(0);
            clusters.add(flomd);
        }
        clusters.add(etcd);

        pause(SETTLE_TIME);
        List<ProcessUsage> before = new ArrayList<>();
        for (ThreeNodes cluster : clusters) {
            before.add(ProcessUsage.of(cluster.processes));
        }
        pause(IDLE_TIME);
        for (int program = 0; program < clusters.size(); program++) {
            ProcessUsage now = ProcessUsage.of(clusters.get(program).processes);
            double processorSeconds =
                    now.processorSeconds() - before.get(program).processorSeconds();
            double writtenBytes = now.writtenBytes() - before.get(program).writtenBytes();
            Column column = columns.get(program);
            column.add(Row.IDLE_PROCESSOR, 100 * processorSeconds / IDLE_TIME.toSeconds());
            column.add(Row.IDLE_WRITES, writtenBytes / 1024 / IDLE_TIME.toSeconds());
            column.add(Row.IDLE_MEMORY, now.memoryBytes() / (1 << 20));
        }
        clusters.forEach(ThreeNodes::close);
    }

    private void print() {
        System.out.println("| | old | new | new / old | etcd |");
        System.out.println("|---|---|---|---|---|");
        for (Row row : Row.values()) {
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %.2f | %s |%n",
                    row.title,
                    columns.get(0).cell(row),
                    columns.get(1).cell(row),
                    columns.get(1).median(row) / columns.get(0).median(row),
                    columns.get(2).cell(row));
        }
    }

    private Path dataDirectory() throws IOException {
        return Files.createTempDirectory(folder, "data");
    }

    private void cleanUp() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        FileSystemUtils.deleteRecursively(folder.toFile());
    }

    private static LoadTarget target(Process server, int port) {
        return new LoadTarget("flomd", "flom", server.pid(), port, false, () -> {});
    }

    private static double secondsUntilListening(Process server, int port, long startNanos) throws IOException {
        while (!ProcessUsage.isListening(port)) {
            if (!server.isAlive()) {
                throw new IOException("the server exited with status " + server.exitValue());
            }
            pause(Duration.ofMillis(10));
        }
        return secondsSince(startNanos);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static void pause(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        while (endNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(endNanos - System.nanoTime());
        }
    }
}
