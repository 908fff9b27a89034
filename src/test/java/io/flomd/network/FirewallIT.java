package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests who leads three idle nodes when a firewall on one host blocks calls in one direction. The fault matrix tests
 * what happens to running jobs.
 */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class FirewallIT {
    private static final String TOKEN = "operator-token-of-tests";
    private static final String ALL_PORTS = "8080, 28015, 28016";
    private static final Duration GRANT_LIMIT = Duration.ofSeconds(20);

    /**
     * This is longer than the time until a resignation, and than the time for which the former leader declines votes.
     */
    private static final Duration CALM = Duration.ofSeconds(20);

    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** One test goes back to the latest release, so the table level must stay at that of the release. */
    private static final String[] SETTINGS = {
        "--flom.cluster.max-level=" + Releases.LATEST_TABLE_LEVEL, "--flom.admin.operator-token=" + TOKEN
    };

    private ClusterNodes nodes;

    @BeforeAll
    void startNodes(@TempDir Path root) {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl", "nft");
        nodes = new ClusterNodes(root, SETTINGS);
    }

    @AfterEach
    void openFirewalls() {
        nodes.names().forEach(name -> nodes.host(name).run("nft", "flush", "ruleset"));
        nodes.names().forEach(name -> awaitGrant(name, LIMIT));
    }

    @AfterAll
    void stopNodes() throws IOException {
        if (nodes != null) {
            nodes.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"input, 28016, drop", "input, 28016, reject with tcp reset", "output, 28016, drop"})
    void anotherNodeLeadsWhenClusterPortOfLeaderIsBlocked(String direction, String port, String verdict) {
        checkLeaderYields(idleLeader(), direction, port, verdict);
    }

    @ParameterizedTest
    @ValueSource(strings = {"input", "output"})
    void leaderStaysWhenOnlyItsPortsForClientsAreBlocked(String direction) {
        String leader = idleLeader();
        int term = nodes.term(leader);
        block(leader, direction, "8080, 28015", "drop");
        checkTermStays(term, nodes.others(leader));
    }

    @ParameterizedTest
    @ValueSource(strings = {"input", "output"})
    void leaderStaysWhenOneFollowerIsBlocked(String direction) {
        String leader = idleLeader();
        int term = nodes.term(leader);
        String blocked = nodes.others(leader).get(0);
        block(blocked, direction, ALL_PORTS, "drop");
        checkTermStays(term, nodes.others(blocked));
    }

    @Test
    void leaderYieldsToFollowersOfLatestReleaseOnlyWhenTheyCannotCallIt() {
        String leader = nodes.leader();
        restart(nodes.others(leader), OtherBuilds.earlier(Releases.LATEST));
        try {
            restoreLeader(leader);
            assertThat(idleLeader()).as(nodes::describe).isEqualTo(leader);
            checkLeaderYields(leader, "input", ALL_PORTS, "drop");
        } finally {
            openFirewalls();
            restart(nodes.others(leader), PackagedService.arguments());
        }
    }

    /** Undoes an election. While one follower restarts, a pause of the other one costs the leader its majority. */
    private void restoreLeader(String leader) {
        await(leader + " to lead again").atMost(LIMIT).until(() -> {
            if (!nodes.leader().equals(leader)) {
                nodes.requestLeadership(leader, TOKEN);
            }
            return nodes.leader().equals(leader);
        });
    }

    private void restart(List<String> names, List<String> build) {
        for (String name : names) {
            nodes.stop(name);
            nodes.install(name, build, SETTINGS);
            nodes.start(name);
            nodes.awaitReady(name);
        }
    }

    private void checkLeaderYields(String leader, String direction, String ports, String verdict) {
        List<String> healthy = nodes.others(leader);
        long startNanos = System.nanoTime();
        block(leader, direction, ports, verdict);
        healthy.forEach(name -> awaitGrant(name, LIMIT));
        Duration taken = Duration.ofNanos(System.nanoTime() - startNanos);
        System.out.printf(
                "%s %s %s: both followers granted after %d ms%n", direction, ports, verdict, taken.toMillis());
        assertThat(taken).as(nodes::describe).isLessThan(GRANT_LIMIT);

        int term = nodes.term(healthy.get(0));
        checkTermStays(term, healthy);
        openFirewalls();
        assertThat(nodes.term(leader)).as(nodes::describe).isEqualTo(term);
        assertThat(nodes.leader()).isNotEqualTo(leader);
    }

    private void checkTermStays(int term, List<String> healthy) {
        long endNanos = System.nanoTime() + CALM.toNanos();
        await().atMost(LIMIT).pollInterval(Duration.ofSeconds(1)).until(() -> {
            assertThat(nodes.term(healthy.get(0))).as(nodes::describe).isEqualTo(term);
            return System.nanoTime() - endNanos > 0;
        });
        healthy.forEach(name -> awaitGrant(name, GRANT_LIMIT));
    }

    /** Waits until the nodes have stopped their heartbeats, and returns the leader. */
    private String idleLeader() {
        await("an idle cluster")
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> nodes.names().stream()
                        .allMatch(name -> nodes.ask(name, "/actuator/prometheus")
                                .lines()
                                .anyMatch(line -> line.matches("flom_cluster_quiescent.* 1.0"))));
        return nodes.leader();
    }

    private void block(String name, String direction, String ports, String verdict) {
        nodes.host(name)
                .run(
                        "nft",
                        "table ip firewall { chain calls { type filter hook " + direction + " priority 0;"
                                + " ip daddr != 127.0.0.1 tcp dport { " + ports + " } " + verdict + "; }; }");
    }

    private void awaitGrant(String name, Duration limit) {
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Unix(nodes.socket(name)))
                .build();
        await("a grant at " + name)
                .atMost(limit)
                .ignoreExceptionsInstanceOf(FlomException.class)
                .until(() -> {
                    try (FlomClient client = new FlomClient(settings)) {
                        client.acquire(LockRequest.of("/" + UUID.randomUUID()).waitingForever())
                                .release();
                        return true;
                    }
                });
    }
}
