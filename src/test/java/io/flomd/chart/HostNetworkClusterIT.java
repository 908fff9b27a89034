package io.flomd.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.Host;
import io.flomd.network.Jvm;
import io.flomd.network.QueryProbe;
import io.flomd.network.RunningProcess;
import io.flomd.testing.SystemRequirements;
import io.flomd.testing.Transcript;
import io.flomd.testing.Transcript.Direction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a three-node cluster on three simulated hosts, configured by the chart's host networking example. Clients on
 * another host discover the nodes by multicast.
 */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // the tests share the nodes, which are slow to start
class HostNetworkClusterIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String GROUP = "239.255.0.1";
    private static final String PORT = "28015";
    /** The time that guarantees.md allows until the next job starts, plus time to start flom on a busy machine. */
    private static final Duration HANDOVER = Duration.ofSeconds(60 + 5);

    /**
     * A fake kubectl that runs the command of {@code exec} directly. It ignores {@code port-forward}, because the pod's
     * ports are already open on its host.
     */
    private static final String KUBECTL =
            "#!/bin/sh\n[ \"$1\" = exec ] || exit 0\nwhile [ \"$1\" != -- ]; do shift; done\nshift\nexec \"$@\"\n";

    private PodsOnHosts pods;
    private Host clients;

    @BeforeAll
    void start(@TempDir Path root) throws IOException {
        SystemRequirements.requireNamespaces("ip", "ss", "sysctl", "curl");
        pods = new PodsOnHosts(Chart.render("host-network-cluster"), root, Map.of());
        clients = pods.host("clients", "10.77.0.9");
        // Check the advertised addresses during the setup, because one of the tests kills a node.
        assertEachNodeAdvertisesItsAddress();
    }

    @AfterAll
    void stop() {
        if (pods != null) {
            pods.close();
        }
    }

    /** Sends a discovery query recorded from FLoM's client, and checks that each node replies with its own address. */
    private void assertEachNodeAdvertisesItsAddress() {
        String query = Transcript.load("discover_wildcard_a_0_0_0_0")
                .texts(Direction.CLIENT_TO_SERVER)
                .get(0);

        try (RunningProcess probe = Jvm.start(clients, QueryProbe.class, GROUP, PORT, query)) {
            await("three answers")
                    .atMost(LIMIT)
                    .until(() -> probe.text().lines().count() >= 3);
            String table = find(probe.text(), "table=\"([^\"]+)\"");
            List<String> expected = new ArrayList<>();
            for (String address : List.of("10.77.0.1", "10.77.0.2", "10.77.0.3")) {
                expected.add(address
                        + " <?xml version=\"1.0\" encoding=\"UTF-8\" ?><msg level=\"3\" verb=\"4\" step=\"16\""
                        + " table=\"" + table + "\" kind=\"cluster\" service=\"locks.example.com\" wildcard=\"1\">"
                        + "<network address=\"" + address + "\" port=\"" + PORT + "\"/></msg>");
            }
            assertThat(probe.text().lines()).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @Test
    void lockBecomesAvailableAgainAfterServerHostFails() {
        lock("/backup", "sh", "-c", "echo got it; sleep 300");
        String connections = clients.run("ss", "-Htn", "state", "established", "dport", "=", ":" + PORT);
        Matcher server = Pattern.compile("(10\\.77\\.0\\.[123])]?:" + PORT).matcher(connections);
        assertThat(server.find()).as(connections).isTrue();
        pods.killHost(server.group(1));
        long lost = System.nanoTime();
        lock("/backup", "echo", "got it");
        Duration waited = Duration.ofNanos(System.nanoTime() - lost);
        System.out.printf(
                "The next client has the lock %d ms after the host of the first was lost%n", waited.toMillis());
        assertThat(waited).isLessThan(HANDOVER);
    }

    /** Runs the runbook's commands exactly as they are printed. */
    @Test
    void runbookCommandsRevokeALockThatIsHeldTooLong(@TempDir Path bin) throws IOException {
        RunningProcess holder = lock("/forgotten", "sh", "-c", "echo got it; exec sleep 300");
        Files.writeString(bin.resolve("kubectl"), KUBECTL);
        Files.setPosixFilePermissions(bin.resolve("kubectl"), PosixFilePermissions.fromString("rwxr-xr-x"));
        String page = Chart.read(Path.of("src/docs/runbooks/FlomdHoldTooLong.md"));
        long alert = System.nanoTime();
        String diagnosis = find(page, "(?s)```sh\n(kubectl .*?)```");
        // The list of resources is cached for up to a few seconds, and this lock is only milliseconds old.
        String listing = await("the lock in the list")
                .atMost(LIMIT)
                .until(() -> operator(bin, diagnosis), text -> text.contains("\"/forgotten\""));
        String token = find(listing, "\"/forgotten\".*?\"token\":\"?(\\d+)");
        operator(bin, find(page, "`(kubectl exec .*?)`").replace("TOKEN", token));
        lock("/forgotten", "echo", "got it");
        System.out.printf("The lock has its next holder %d ms after the alert%n", millisSince(alert));
        assertThat(holder.awaitEnd(LIMIT)).isNotZero();
    }

    /** The token comes from the Secret that the chart generates. Remote requests without it must get status 401. */
    @Test
    void everyNodeRequiresAndAcceptsTheOperatorToken() {
        String token = pods.secret("flomd-tokens").get("operator-token");
        for (String address : pods.addresses()) {
            String url = "http://" + address + ":8080/api/v1/resources";
            assertThat(clients.run(
                            "curl", "-s", "-o/dev/null", "-w%{http_code}", "-HAuthorization: Bearer " + token, url))
                    .isEqualTo("200");
            assertThat(clients.run("curl", "-s", "-o/dev/null", "-w%{http_code}", url))
                    .isEqualTo("401");
        }
    }

    private static String find(String text, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(text);
        assertThat(found.find()).as("%s in %s", pattern, text).isTrue();
        return Objects.requireNonNull(found.group(1));
    }

    /** Runs the commands in a shell on a pod's host, and returns their output. */
    private String operator(Path bin, String commands) {
        Host host = pods.anyHost();
        return host.run(
                "env",
                "PATH=" + bin + ":" + Path.of("src/main/scripts").toAbsolutePath() + ":" + System.getenv("PATH"),
                "FLOM_JAR=" + Path.of("target", "flom.jar").toAbsolutePath(),
                "FLOM_JAVA_OPTS=-Djava.io.tmpdir=" + pods.temporaryFolder(host),
                "sh",
                "-ec",
                commands);
    }

    /** Starts a client that searches for a server by multicast, and waits until its command reports that it runs. */
    private RunningProcess lock(String resource, String... command) {
        List<String> words = new ArrayList<>(List.of(
                "env",
                "FLOM_JAR=" + Path.of("target", "flom.jar").toAbsolutePath(),
                "JAVA_HOME=" + System.getProperty("java.home"),
                Path.of("src", "main", "scripts", "flom").toString(),
                "-A",
                GROUP,
                "--service-name=locks.example.com",
                "-P",
                PORT,
                "-d",
                "0",
                "-r",
                resource,
                "--"));
        words.addAll(List.of(command));
        RunningProcess client = clients.start(words.toArray(String[]::new));
        client.await("that it has the lock", LIMIT, line -> line.equals("got it"));
        return client;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
