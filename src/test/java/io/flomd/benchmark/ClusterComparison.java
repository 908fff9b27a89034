package io.flomd.benchmark;

import io.flomd.benchmark.EtcdClients.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.springframework.util.FileSystemUtils;

/**
 * Compares a three-node flomd cluster with a three-node etcd cluster on this machine, and prints the table for
 * {@code src/docs/performance.md}. Both write every change to disk before they respond, and their clients use leases
 * and wait for each release. Requires a C compiler and etcd.
 *
 * <p>Usage: {@code ClusterComparison flomd.jar [rounds [seconds]]}. With {@code -Dbaseline=old.jar}, three nodes of
 * that build replace etcd.
 */
public final class ClusterComparison implements AutoCloseable {
    private static final int[] CLIENTS = {1, 16, 64, 512};
    private static final int WARM_UP_CLIENTS = 64;
    private static final int WARM_UP_ROUNDS = 25;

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

    /** Starts a cluster, and warms it up. */
    private void startFlomd(String name, String jar) throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(jar, ServerProcess.HEAP_MEGABYTES, folder.resolve(name));
        processes.add(nodes);
        nodes.awaitReady();
        // The leader is looked up each time, because it can change while another cluster starts on the same processors.
        Way leader = clients -> load(nodes.one(true), clients);
        Way follower = clients -> load(nodes.one(false), clients);
        ways.put(name + ", the leader", leader);
        ways.put(name + ", another node", follower);
        for (int i = 0; i < WARM_UP_ROUNDS; i++) {
            load(nodes.one(true), WARM_UP_CLIENTS);
            load(nodes.one(false), WARM_UP_CLIENTS);
        }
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
        System.out.println("| clients | through | locks/s | median | of " + heading + " |");
        System.out.println("|---|---|---|---|---|");
        for (int clients : CLIENTS) {
            Map<String, List<Figures>> all = new LinkedHashMap<>();
            for (int round = 0; round < rounds; round++) {
                for (Map.Entry<String, Way> way : ways.entrySet()) {
                    all.computeIfAbsent(way.getKey(), key -> new ArrayList<>())
                            .add(way.getValue().measure(clients));
                }
            }
            double base = SideBySide.median(all.get(reference), Figures::perSecond);
            all.forEach((way, figures) -> {
                double perSecond = SideBySide.median(figures, Figures::perSecond);
                System.out.printf(
                        Locale.ROOT,
                        "| %d | %s | %,.0f | %.1f ms | %.2f |%n",
                        clients,
                        way,
                        perSecond,
                        SideBySide.median(figures, Figures::medianMicros) / 1e3,
                        perSecond / base);
            });
        }
    }

    private Figures load(ServerProcess server, int clients) throws IOException {
        LoadTarget node = new LoadTarget("node", "leases", server.pid(), server.lockPort(), true, () -> {});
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
