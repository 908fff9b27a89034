package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes;
import io.flomd.network.Host;
import io.flomd.network.RunningProcess;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three hosts run the README's crontab line and its {@code --keep-if} form against three nodes under random faults.
 * Each period has its own lock, because a real period is far longer than a lease and these are not.
 */
@Tag("system")
class ScheduledJobsIT {
    private static final int PERIODS = Boolean.getBoolean("full") ? 200 : 8;
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final int FAULT_PERIODS = 8;
    private final long seed = Long.getLong("seed", System.currentTimeMillis());
    private final Random random = new Random(seed);

    /** The runs of all hosts in one period. A job that succeeds appends a line to the file. */
    private record Period(Path successes, List<RunningProcess> runs) {}

    @Test
    void eachPeriodHasOneSuccessfulRunOrReportsFailure(@TempDir Path folder) throws IOException {
        SystemRequirements.requireNamespaces("ip", "bridge", "sysctl", "curl", "gcc");
        Programs programs = new Programs(Files.createDirectory(folder.resolve("programs")));
        Cell cell = new Cell(ClusterNodes.Layout.THREE_NODES, false, Fault.LEADER_KILLED, Moment.RELEASE);
        try (Deployment site = new Deployment(cell, folder, programs)) {
            List<Host> hosts = List.of(site.holderHost, site.successorHost, site.nodes.addHost("third", "10.77.0.23"));
            List<Period> periods = new ArrayList<>();
            Runnable repair = () -> {};
            for (int period = 0; period < PERIODS; period++) {
                long end = System.nanoTime() + PERIOD.toNanos();
                for (String form : List.of("", " --keep-if=success -o 2s")) {
                    periods.add(start(programs, site, hosts, folder.resolve("job" + periods.size()), form));
                }
                if (period % FAULT_PERIODS == 1) {
                    awaitMoment(end - random.nextLong(PERIOD.toNanos()));
                    repair = strike(site.nodes, hosts);
                } else if (period % FAULT_PERIODS == FAULT_PERIODS / 2) {
                    repair.run();
                }
                awaitMoment(end);
            }
            judge(periods);
        }
    }

    private static void awaitMoment(long nanos) {
        await().pollInterval(Duration.ofMillis(10)).until(() -> System.nanoTime() - nanos >= 0);
    }

    private Period start(Programs programs, Deployment site, List<Host> hosts, Path file, String form)
            throws IOException {
        Files.createFile(file);
        String options = programs.crontabOptions.replaceFirst("-r \\S+", "-r /" + file.getFileName()) + form;
        List<RunningProcess> runs = new ArrayList<>();
        for (Host host : hosts) {
            List<String> servers = new ArrayList<>(site.holderServers());
            Collections.shuffle(servers, random);
            runs.add(host.start(programs.flom(servers, options, "sh", "-c", "sleep 1; echo >>$0", file.toString())
                    .toArray(String[]::new)));
        }
        return new Period(file, runs);
    }

    /** Causes a fault, and returns the action that ends it. */
    private Runnable strike(ClusterNodes nodes, List<Host> clients) {
        String node = random.nextInt(3) == 0 ? nodes.follower() : nodes.leader();
        int kind = random.nextInt(4);
        if (kind == 0) {
            nodes.kill(node);
            return () -> {
                nodes.start(node);
                nodes.awaitReady(node);
            };
        } else if (kind == 1) {
            nodes.freeze(node);
            return () -> nodes.thaw(node);
        }
        Host host = kind == 2 ? nodes.host(node) : clients.get(random.nextInt(clients.size()));
        nodes.isolate(host);
        return () -> nodes.reconnect(host);
    }

    private void judge(List<Period> periods) throws IOException {
        Map<Integer, Integer> periodsByRuns = new TreeMap<>();
        for (Period period : periods) {
            long reports = period.runs.stream()
                    .filter(run ->
                            run.awaitEnd(Job.START_LIMIT) != 0 && !run.text().isBlank())
                    .count();
            int successes = Files.readAllLines(period.successes).size();
            periodsByRuns.merge(successes, 1, Integer::sum);
            assertThat(successes == 1 || reports > 0)
                    .as("-Dseed=%d: %s succeeded %d times without a report", seed, period.successes, successes)
                    .isTrue();
        }
        System.out.printf("-Dseed=%d: periods by their number of successful runs: %s%n", seed, periodsByRuns);
        assertThat(periodsByRuns).containsKey(1);
    }
}
