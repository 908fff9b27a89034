package io.flomd.network.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.ClusterNodes;
import io.flomd.network.Host;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that lasting disturbances end no job of the matrix's clients, with three nodes and default settings. */
@Tag("system")
@Tag("release")
class HealthyJobsIT {
    private static final Duration PAUSES = Duration.ofMinutes(10);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final List<Job> jobs = new ArrayList<>();
    private Deployment site;
    private ClusterNodes nodes;

    @BeforeEach
    void startJobsOnFollower(@TempDir Path folder) throws IOException {
        SystemRequirements.requireNamespaces("ip", "bridge", "sysctl", "curl", "gcc", "python3", "node");
        Programs programs = new Programs(Files.createDirectory(folder.resolve("programs")));
        site = new Deployment(ClusterNodes.Layout.THREE_NODES, Fault.LEADER_DISK_HANGS, folder, programs);
        nodes = site.nodes;
        for (Client client : Client.values()) {
            jobs.add(new Job(
                    site.holderHost,
                    programs.command(client, site.allServers(), "/" + Cell.word(client)),
                    folder.resolve(Cell.word(client))));
        }
        jobs.forEach(Job::start);
        jobs.forEach(Job::awaitToken);
    }

    @AfterEach
    void stop() throws IOException {
        if (site != null) {
            site.close();
        }
    }

    @Test
    void jobsSurviveNetworkPausesBesideCpuLoad() throws IOException {
        for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
            site.successorHost.start("timeout", PAUSES.toSeconds() + "s", "sh", "-c", "while :; do :; done");
        }
        long seed = Long.getLong("seed", System.currentTimeMillis());
        Random random = new Random(seed);
        int pauses = 0;
        for (long end = System.nanoTime() + PAUSES.toNanos(); System.nanoTime() - end < 0; pauses++) {
            List<Host> hosts = List.of(site.holderHost, nodes.host(site.holderNode), nodes.host(nodes.leader()));
            Host paused = hosts.get(pauses % hosts.size());
            System.out.printf("-Dseed=%d: pause %d strikes %s%n", seed, pauses + 1, paused.namespace());
            nodes.isolate(paused);
            watchJobs(Duration.ofSeconds(3));
            nodes.reconnect(paused);
            watchJobs(Duration.ofMillis(8_000 + random.nextInt(8_000)));
        }
        assertThat(pauses)
                .as("pauses, which must have struck each of the three hosts")
                .isGreaterThanOrEqualTo(3);
        finishJobs();
    }

    @Test
    void leaderResignsAndNamesCauseWhenItsDiskHangs() throws IOException {
        String sick = nodes.leader();
        site.hangDisk(sick);
        long start = System.nanoTime();
        awaitGrant(site.holderNode);
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        System.out.printf("The first grant came %d ms after the disk began to hang.%n", millis);
        assertThat(millis).isLessThan(5_000 + Judge.SLACK_MILLIS);
        watchJobs(MINUTE);

        assertThat(nodes.log(sick)).contains("resigns as the leader, because its disk does not complete writes");
        assertThat(nodes.curl(sick, "/actuator/health/readiness", "-m30")).contains("disk has not completed a write");
        assertThat(meter(sick, "flom_cluster_resignations_total")).isEqualTo(1);
        assertThat(meter(sick, "flom_cluster_disk_stall_seconds")).isGreaterThan(30);

        site.resume();
        awaitGrant(sick);
        finishJobs();
    }

    @Test
    void equallySlowDisksCauseNoResignation() throws IOException {
        double term = meter(site.holderNode, "flom_cluster_term");
        site.slowDisks(Duration.ofSeconds(1));
        watchJobs(MINUTE);
        awaitGrant(site.holderNode);
        finishJobs();

        // These disks are too slow to renew a node lease reliably, but another leader would be no faster.
        site.slowDisks(Duration.ofSeconds(3));
        await().during(MINUTE)
                .atMost(Job.START_LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    requestLock(site.holderNode);
                    assertThat(nodes.names())
                            .allSatisfy(name -> assertThat(nodes.log(name)).doesNotContain("resigns"));
                });
        double elections = meter(site.holderNode, "flom_cluster_term") - term;
        System.out.printf("The slow disks caused %.0f elections.%n", elections);
        site.slowDisks(Duration.ZERO);
        awaitGrant(site.holderNode);
    }

    private String requestLock(String node) {
        return nodes.curl(
                node,
                "/api/v1/lease/locks/1",
                "-dttl=30s&resource=/probe&mode=PR",
                "-HFlom-Lease: " + UUID.randomUUID(),
                "-m10",
                "-XPUT",
                "-HAuthorization: Bearer " + Deployment.CLIENT_TOKEN);
    }

    private void awaitGrant(String node) {
        await().atMost(Job.START_LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(requestLock(node)).contains("\"token\""));
    }

    private double meter(String node, String name) {
        return nodes.curl(node, "/actuator/prometheus", "-m30")
                .lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private void watchJobs(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        await().atMost(time.plus(MINUTE))
                .until(() -> System.nanoTime() - end >= 0 || jobs.stream().anyMatch(Job::hasExited));
        assertThat(jobs).as(this::output).noneMatch(Job::hasExited);
    }

    private void finishJobs() throws IOException {
        for (Job job : jobs) {
            job.finish();
        }
        await().atMost(Job.START_LIMIT).until(() -> jobs.stream().allMatch(Job::hasExited));
        assertThat(jobs)
                .as(this::output)
                .allMatch(job -> job.trace().done() && job.trace().reportedSuccess());
    }

    private String output() {
        return jobs.stream().map(Job::output).collect(Collectors.joining("\n")) + "\n" + site.logs();
    }
}
