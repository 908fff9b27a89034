package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests with real servers and commands that a multicast group or a name leads to one lock table on an untidy network.
 */
@Tag("system")
@Tag("together")
class DiscoveryGroupIT {
    private static final String GROUP = "239.255.0.1";
    private static final String OPEN = "flom.daemon.unicast-address=0.0.0.0";
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private Switch lan;

    @TempDir
    private Path folder;

    @BeforeEach
    void createNetwork() throws IOException {
        SystemRequirements.requireNamespaces("ip", "ss", "sysctl", "curl", "nft");
        lan = networks.network("lan");
        resolve("");
    }

    @AfterEach
    void remove() {
        networks.close();
    }

    private Host host(int number) {
        Host host = networks.host("h" + number);
        host.plug(lan, "eth0", "10.77.0." + number + "/24");
        return host;
    }

    private void resolve(String line) throws IOException {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n" + line + "\n");
    }

    /** Starts flom in the test's folder. The job is a shell command, or empty if there is none. */
    private RunningProcess flom(Host host, String options, String job) throws IOException {
        Path temporary = Files.createDirectories(folder.resolve(host.name()));
        List<String> command = new ArrayList<>(List.of(
                "env",
                "--chdir=" + folder,
                // The extracted jar starts faster, and all hosts share the CPUs of one machine.
                "FLOMD_JAR=" + PackagedService.jar(),
                Jvm.program(),
                "-Djava.io.tmpdir=" + temporary,
                "-Djdk.net.hosts.file=hosts"));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(List.of("-jar", PackagedService.JARS.resolve("flom.jar").toString()));
        command.addAll(List.of(options.split(" ", -1)));
        if (!job.isEmpty()) {
            command.addAll(List.of("--", "sh", "-c", job));
        }
        return host.start(command.toArray(String[]::new));
    }

    /** Starts a job that runs until the file "held" is deleted. */
    private RunningProcess holder(Host host, String options) throws IOException {
        return flom(host, options + " -r /job", "touch held; echo working; while [ -e held ]; do sleep 0.1; done");
    }

    private static void awaitText(RunningProcess process, String text) {
        process.await(text, LIMIT, line -> line.contains(text));
    }

    private static String end(RunningProcess process, int status) {
        assertThat(process.awaitEnd(LIMIT)).as(process::text).isEqualTo(status);
        return process.text();
    }

    private static String get(Host host, FlomdServer server, String path) {
        return host.run("curl", "-s", "http://127.0.0.1:" + server.httpPort() + path);
    }

    @Test
    void clientTakesNoLockWhileItsHostRunsSecondServer() throws IOException {
        FlomdServer.start(host(1), 28_015, OPEN);
        Host client = host(2);
        FlomdServer stray = FlomdServer.start(client, 28_015);
        stray.awaitLog("another lock table answers", LIMIT);
        assertThat(get(client, stray, "/actuator/health/readiness")).contains("\"otherTables\":[\"10.77.0.1:28015\"]");
        assertThat(get(client, stray, "/api/v1/info")).contains("10.77.0.1:28015");
        assertThat(stray.counter("flom_discovery_other_tables")).isEqualTo(1);

        // On a busy machine, the second answer can miss the client's window.
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                end(flom(client, "-A " + GROUP + " -r /job --without-server=run", "echo ran"), 99))
                        .contains("127.0.0.1:28015", "10.77.0.1:28015", "its own multicast group")
                        .doesNotContain("ran\n"));
    }

    @Test
    void clientFindsServerBesideDefaultRouteAndNeverReplacesIt() throws IOException {
        Host server = host(1);
        FlomdServer.start(server, 28_015, OPEN);
        Host client = host(2);
        client.plug(networks.network("uplink"), "eth1", "192.0.2.7/24");
        client.defaultRoute("dev", "eth1");
        String discover = "-A " + GROUP + " -D 20";
        awaitText(holder(host(3), discover), "working");

        end(flom(client, discover + " -r /job -o 0", "true"), 98);
        assertThat(end(flom(client, discover + " --show", ""), 99))
                .contains("http://10.77.0.1:8080/locks")
                .doesNotContain("127.0.0.1");

        server.run(
                "nft",
                "add table ip f; add chain ip f in { type filter hook input priority 0; }; add rule ip f in tcp dport 28015 reject");
        assertThat(end(flom(client, discover + " -d 5s -r /job -o 0 --without-server=run", "true"), 99))
                .contains("a server has responded")
                .doesNotContain("being started");
    }

    @Test
    void jobsOutlastRestartBesideNeighbourAndNewOnesNeverUseNamedOne() throws IOException {
        Host own = host(1);
        String data = "flom.cluster.data-directory=" + folder.resolve("data");
        RunningProcess server = FlomdServer.launch(own, 28_015, OPEN, data);
        awaitText(server, "is up after");
        Host client = host(2);
        String discover = "-A " + GROUP + " -d 0 -D 20";
        String job = "echo working; until [ -e done ]; do sleep 0.1; done";
        List<RunningProcess> jobs =
                List.of(flom(client, discover + " -r /a", job), flom(client, discover + " -r /b --lease", job));
        jobs.forEach(running -> awaitText(running, "working"));
        FlomdServer named = FlomdServer.start(host(3), 28_015, OPEN, "flom.discovery.service-name=staging.example.com");

        server.process().toHandle().destroy();
        end(server, 0);
        for (String action : List.of(" -r /a --without-server=run -- echo ran", " --show")) {
            assertThat(end(flom(client, "-A " + GROUP + " -D 4" + action, ""), 99))
                    .contains("10.77.0.3:28015 (service staging.example.com)", "--service-name")
                    .doesNotContain("ran\n");
        }
        named.close();
        FlomdServer.start(host(4), 28_015, OPEN).awaitLog("is up after", LIMIT);
        // The server returns at another address, so only its identity can lead the jobs to it.
        awaitText(FlomdServer.launch(host(5), 28_015, OPEN, data), "is up after");

        await().atMost(LIMIT)
                .until(() -> !jobs.stream().allMatch(RunningProcess::isAlive)
                        || client.run("ss", "-Htn", "state", "established", "dst", "10.77.0.5")
                                        .lines()
                                        .count()
                                >= 2);
        Files.createFile(folder.resolve("done"));
        jobs.forEach(running -> end(running, 0));
    }

    @Test
    void clientWithoutNameUsesWelcomingServerAtSourceOfItsAnswer() throws IOException {
        Host server = host(1);
        FlomdServer.start(
                server,
                28_015,
                OPEN,
                "flom.discovery.service-name=locks.example.com",
                "flom.discovery.welcome-unnamed-clients=true",
                "flom.discovery.advertised-address=10.78.0.1");
        Host client = host(2);
        String discover = "-A " + GROUP + " -d 0 -D 20";
        assertThat(end(flom(client, discover + " -r /job", "ss -Htn"), 0)).contains("10.77.0.1");
        assertThat(end(flom(client, discover + " --show", ""), 99))
                .contains("http://10.78.0.1:8080", "http://10.77.0.1:8080");

        // The server's host forwards nothing, so connection requests for the announced address now get no answer.
        client.defaultRoute("via", "10.77.0.1");
        assertThat(end(flom(client, discover + " -r /job -o 0", "ss -Htn"), 0)).contains("10.77.0.1");
    }

    @Test
    void temporaryServerGivesWayWhenItsJobHasFinished() throws IOException {
        RunningProcess first = holder(host(2), "-A " + GROUP + " -d 10m");
        awaitText(first, "working");
        FlomdServer permanent = FlomdServer.start(host(1), 28_015, OPEN);
        permanent.awaitLog("another lock table answers", LIMIT);
        RunningProcess next = flom(host(3), "-A " + GROUP + " -r /job", "test ! -e held");
        awaitText(next, "retrying");

        Files.delete(folder.resolve("held"));

        end(first, 0);
        end(next, 0);
        permanent.awaitLog("no other lock table answers", LIMIT);
    }

    @Test
    @Tag("release")
    void tenHostsWithoutServerRunOneJobAtATime() throws IOException {
        List<RunningProcess> jobs = new ArrayList<>();
        for (Host host : IntStream.rangeClosed(1, 10).mapToObj(this::host).toList()) {
            jobs.add(flom(host, "-A " + GROUP + " -d 5s -r /job", "echo begin >>log; sleep 2; echo end >>log"));
        }
        jobs.forEach(job -> end(job, 0));
        assertThat(folder.resolve("log")).hasContent("begin\nend\n".repeat(10));
    }

    @Test
    void serverAndClientsWaitForNetworkAndFollowName() throws IOException {
        Host server = networks.host("server");
        Host client = networks.host("client");
        FlomdServer late = FlomdServer.start(server, 28_015, OPEN, "flom.network.network-interface=eth0");
        assertThat(get(server, late, "/actuator/health/readiness")).contains("not joined");
        RunningProcess withoutRoute = flom(client, "-A " + GROUP + " -d 5s -r /other", "true");
        RunningProcess withoutName = holder(client, "-a locks.test --lease");
        awaitText(withoutRoute, "retrying");
        awaitText(withoutName, "retrying");

        server.plug(lan, "eth0", "10.77.0.1/24", "10.77.0.9/24");
        client.plug(lan, "eth0", "10.77.0.2/24");
        resolve("10.77.0.9 locks.test");
        awaitText(withoutName, "working");
        server.run(
                "nft",
                "add table ip f; add chain ip f in { type filter hook input priority 0; }; add rule ip f in ip daddr 10.77.0.9 tcp dport 28015 reject with tcp reset");
        resolve("10.77.0.1 locks.test");
        await().atMost(LIMIT)
                .until(() -> !withoutName.isAlive()
                        || (!withoutRoute.isAlive()
                                && client.run("ss", "-Htn", "state", "established")
                                        .contains("10.77.0.1")));

        assertThat(end(withoutRoute, 0)).doesNotContain("being started");
        Files.delete(folder.resolve("held"));
        end(withoutName, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {GROUP, "ff15::f10d"})
    @Tag("release")
    void answersOnEveryUsableInterfaceThroughTwoHundredChanges(String group) {
        String seed = Long.toString(Long.getLong("seed", System.currentTimeMillis()));
        System.out.println("-Dseed=" + seed);
        RunningProcess churn = networks.host("server")
                .start(
                        Jvm.program(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        InterfaceChurn.class.getName(),
                        group,
                        seed,
                        "200");
        assertThat(end(churn, 0)).contains("checked 200 changes");
    }
}
