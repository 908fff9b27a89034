package io.flomd.benchmark;

import io.flomd.benchmark.EtcdClients.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.springframework.util.FileSystemUtils;

/**
 * Compares a three-node flomd cluster with a three-node etcd cluster on this machine, and prints the table for
 * {@code src/docs/performance.md}. Both write every change to disk before they respond, and their clients use leases
 * and wait for each release. flomd is started as in the Debian package. Requires a C compiler and etcd.
 *
 * <p>Usage: {@code ClusterComparison flomd.jar [rounds [seconds]]}. With {@code -Dbaseline=old.jar}, three nodes of
 * that build replace etcd.
 */
public final class ClusterComparison implements AutoCloseable {
    private static final int[] CLIENTS = {1, 16, 64, 512};
    private static final int WARM_UP_CLIENTS = 64;
    private static final int WARM_UP_ROUNDS = 40;

    private final LoadPrograms programs = new LoadPrograms();
    private final Path folder = Files.createTempDirectory("flomd-cluster");
    private final List<AutoCloseable> processes = new ArrayList<>();
    private final Map<String, Way> ways = new LinkedHashMap<>();
    private final double seconds;

    private ClusterComparison(double seconds) throws IOException, InterruptedException {
        this.seconds = seconds;
    }

    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        double seconds = arguments.length > 2 ? Double.parseDouble(arguments[2]) : 2;
        String baseline = System.getProperty("baseline");
        try (ClusterComparison comparison = new ClusterComparison(seconds)) {
            comparison.startFlomd("flomd", arguments[0]);
            if (baseline == null) {
                comparison.startEtcd();
                comparison.print(rounds, "etcd, its lock service", "etcd's lock service");
            } else {
                comparison.startFlomd("baseline", baseline);
                comparison.print(rounds, "baseline, the leader", "the baseline's leader");
            }
        }
    }

    private void startFlomd(String name, String jar) throws IOException, InterruptedException {
        InstalledRelease release = InstalledRelease.of(Path.of(jar), folder.resolve(name));
        ThreeNodes.Flomd nodes = new ThreeNodes.Flomd(release, folder.resolve(name + "-data"));
        processes.add(nodes);
        for (int node = 0; node < ThreeNodes.NODES; node++) {
            nodes.awaitLock(node);
        }
        // The leader is looked up each time, because it can change while another cluster starts on the same processors.
        ways.put(name + ", the leader", clients -> load(nodes, nodes.leader(), clients));
        ways.put(name + ", another node", clients -> load(nodes, (nodes.leader() + 1) % ThreeNodes.NODES, clients));
    }

    private void startEtcd() throws IOException {
        ThreeNodes nodes = new ThreeNodes.Etcd(folder);
        processes.add(nodes);
        EtcdClients etcd = new EtcdClients(nodes.clientPort(0));
        processes.add(etcd);
        ways.put("etcd, its lock service", clients -> etcd.run(clients, EtcdClients.Way.LOCK_SERVICE, seconds));
        ways.put("etcd, a transaction", clients -> etcd.run(clients, EtcdClients.Way.TRANSACTION, seconds));
    }

    /**
     * One way to acquire and release locks, such as through the leader or through a follower. Each is measured with
     * many concurrent clients.
     */
    private interface Way {
        Figures measure(int clients) throws Exception;
    }

    /** @param reference the name of the measurement that serves as the baseline for all others */
    private void print(int rounds, String reference, String heading) throws Exception {
        measure(WARM_UP_CLIENTS, WARM_UP_ROUNDS);
        System.out.println("| clients | through | locks/s | median | of " + heading + " (quartiles) |");
        System.out.println("|---|---|---|---|---|");
        for (int clients : CLIENTS) {
            Map<String, List<Figures>> all = measure(clients, rounds);
            for (String way : ways.keySet()) {
                List<Figures> figures = all.get(way);
                System.out.printf(
                        Locale.ROOT,
                        "| %d | %s | %,.0f | %.1f ms | %s |%n",
                        clients,
                        way,
                        SideBySide.median(figures, Figures::perSecond),
                        SideBySide.median(figures, Figures::medianMicros) / 1e3,
                        ratio(figures, all.get(reference)));
            }
        }
    }

    /** Measures each way once per round. The order varies, because a JVM keeps compiling after its turn has ended. */
    private Map<String, List<Figures>> measure(int clients, int rounds) throws Exception {
        Map<String, List<Figures>> all = new LinkedHashMap<>();
        List<String> order = new ArrayList<>(ways.keySet());
        for (int round = 0; round < rounds; round++) {
            Collections.shuffle(order);
            for (String way : order) {
                all.computeIfAbsent(way, key -> new ArrayList<>())
                        .add(ways.get(way).measure(clients));
            }
        }
        return all;
    }

    /** Returns the median and the quartiles of the throughput ratios, each of which is taken within one round. */
    private static String ratio(List<Figures> figures, List<Figures> reference) {
        int rounds = figures.size();
        double[] ratios = IntStream.range(0, rounds)
                .mapToDouble(round ->
                        figures.get(round).perSecond() / reference.get(round).perSecond())
                .sorted()
                .toArray();
        return String.format(
                Locale.ROOT, "%.2f (%.2f to %.2f)", ratios[rounds / 2], ratios[rounds / 4], ratios[3 * rounds / 4]);
    }

    private Figures load(ThreeNodes nodes, int index, int clients) throws IOException {
        LoadTarget node = new LoadTarget(
                "node", "leases", nodes.processes.get(index).pid(), nodes.clientPort(index), true, () -> {});
        LoadPrograms.Figures figures = programs.measure(node, "own " + clients + " 1", seconds);
        return new Figures(figures.perSecond(), figures.median());
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable process : processes) {
            process.close();
        }
        FileSystemUtils.deleteRecursively(folder);
    }
}
