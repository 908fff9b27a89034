package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.SystemRequirements;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code flom --keep} runs a short job only once per minute when several hosts with skewed clocks all start
 * it. Use {@code -Dminutes=10} for a longer run.
 */
@Tag("system")
@Tag("release")
class ScheduledJobsIT {
    private static final int MINUTES = Integer.getInteger("minutes", 2);
    private static final int HOSTS = 5;
    private static final int PORT = 28_015;
    private static final int BUSY = 98;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Maximum difference between the clocks of two hosts. */
    private static final int APART_MILLIS = 2_000;

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final ScheduledExecutorService crons = Executors.newScheduledThreadPool(HOSTS);

    @TempDir
    private Path folder;

    @BeforeEach
    void requireSystem() {
        SystemRequirements.requireNamespaces("ip", "ss", "sysctl");
    }

    @AfterEach
    void remove() {
        crons.shutdownNow();
        networks.close();
    }

    private Host host(Switch lan, String name, int number) {
        Host host = networks.host(name);
        host.plug(lan, "eth0", "10.77.0." + number + "/24");
        return host;
    }

    @Test
    void jobRunsOncePerMinuteAcrossHostsWithSkewedClocks() throws Exception {
        Switch lan = networks.network("lan");
        FlomdServer flomd = FlomdServer.start(
                host(lan, "server", 1), PORT, "flom.daemon.unicast-address=::", "flom.discovery.enabled=false");
        Path runs = Files.createFile(folder.resolve("runs"));
        Random random = new Random(34);
        List<Host> hosts = new ArrayList<>();
        for (int i = 0; i < HOSTS; i++) {
            hosts.add(host(lan, "host" + i, i + 2));
        }
        List<Future<Integer>> statuses = new ArrayList<>();
        for (Host host : hosts) {
            statuses.addAll(startEachMinute(host, random.nextInt(APART_MILLIS), runs));
        }
        int started = 0;
        int busy = 0;
        for (Future<Integer> status : statuses) {
            assertThat(status.get()).isIn(0, BUSY);
            started++;
            busy += status.get() == BUSY ? 1 : 0;
        }
        assertThat(Files.readAllLines(runs)).hasSize(MINUTES);
        assertThat(started - busy).isEqualTo(MINUTES);
        flomd.close();
    }

    /**
     * Starts the job every minute like cron, on a host whose clock is behind by {@code lateMillis}. Returns the exit
     * status of each run.
     */
    private List<Future<Integer>> startEachMinute(Host host, long lateMillis, Path runs) {
        List<Future<Integer>> statuses = new ArrayList<>();
        for (int minute = 0; minute < MINUTES; minute++) {
            statuses.add(crons.schedule(
                    () -> start(host, runs).awaitEnd(LIMIT),
                    lateMillis + TimeUnit.MINUTES.toMillis(minute),
                    TimeUnit.MILLISECONDS));
        }
        return statuses;
    }

    private static RunningProcess start(Host host, Path runs) {
        List<String> command = new ArrayList<>(List.of(Jvm.program(), "-jar", "target/flom.jar"));
        command.addAll(List.of("-a", "10.77.0.1", "-r", "/minutely", "-o", "0", "--keep=50s", "--"));
        command.addAll(List.of("sh", "-c", "echo ran >> " + runs + "; sleep 0.1"));
        return host.start(command.toArray(new String[0]));
    }
}
