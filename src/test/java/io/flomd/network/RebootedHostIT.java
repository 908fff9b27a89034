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
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a reboot frees the locks of the server's own host, and that nothing which resembles one lets two jobs
 * overlap. All hosts have the same name and machine ID. The surviving holders cannot reach the new server, so only
 * their promises protect them.
 */
@Tag("system")
@Tag("release")
class RebootedHostIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String BEYOND_TIMEOUT_MILLIS = "35000";
    private static final int BUSY = 75;
    private static final int HTTP_PORT = 8080;
    private static final String LOCAL = "127.0.0.1";
    private static final String PROXY = "10.78.0.1";
    private static final String LEASE = "--lease=30s";

    private static final String ENTER_BOOT = """
        mount --bind "$1" /proc/sys/kernel/random/boot_id
        mount --bind "$2" /etc/machine-id
        shift 2
        exec env "$@"
        """;
    private static final String PYTHON = """
        import flomd, time
        with flomd.Client('http://127.0.0.1:8080').lock('/python'):
            while True:
                time.sleep(1)
                print('running', flush=True)
        """;
    private static final String NODE = """
        const { Client } = require('./src/clients/node/src/index.js');
        const work = () => new Promise(() => setInterval(() => console.log('running'), 1000));
        new Client('http://127.0.0.1:8080').withLock('/node', work);
        """;

    @TempDir
    Path root;

    private final NetworkNamespaces networks = new NetworkNamespaces();
    private final ServerLauncher servers = new ServerLauncher();

    private String cardAddress = "02:00:00:00:00:01";

    /** One boot of a host. */
    private final class Boot {
        final Host host;
        private final Path id;

        Boot(Host host) throws IOException {
            this.host = host;
            id = Files.writeString(Files.createTempFile(root, "boot", ""), UUID.randomUUID() + "\n");
        }

        /** The mounts stay private, because {@code ip netns exec} gives each process its own mount namespace. */
        private List<String> command(String... words) {
            List<String> command = new ArrayList<>(List.of(
                    "sh",
                    "-ec",
                    ENTER_BOOT,
                    "sh",
                    id.toString(),
                    root.resolve("machine-id").toString()));
            command.addAll(List.of(words));
            return command;
        }

        RunningProcess start(String... words) {
            return host.start(command(words).toArray(String[]::new));
        }

        void serve(String directory, String... environment) {
            List<String> command = command("CARD_ADDRESS=" + cardAddress);
            command.addAll(OutsideContainer.WRAPPER);
            command.addAll(List.of(environment));
            command.addAll(ServerLauncher.command(PackagedService.arguments()));
            command.add("--flom.daemon.unicast-address=" + LOCAL);
            command.add("--flom.cluster.data-directory=" + root.resolve(directory));
            servers.startOn(host, "server", HTTP_PORT, command);
            servers.awaitReady("server");
        }

        RunningProcess flom(String address, String resource, String script, String... options) {
            List<String> words = new ArrayList<>(List.of(Jvm.program()));
            words.addAll(Jvm.SHORT_LIVED);
            words.addAll(List.of(
                    "-jar",
                    PackagedService.JARS.resolve("flom.jar").toString(),
                    "-d",
                    "0",
                    "-a",
                    address,
                    "-r",
                    resource));
            words.addAll(List.of(options));
            words.addAll(List.of("--", "sh", "-c", script));
            return start(words.toArray(String[]::new));
        }

        RunningProcess hold(String address, String resource, String... options) {
            return flom(address, resource, "for i in $(seq 600); do sleep 1; echo running; done", options);
        }

        /** Waits for all these locks at the same time, and returns the exit statuses. */
        List<Integer> contend(String... resources) {
            List<RunningProcess> contenders = new ArrayList<>();
            for (String resource : resources) {
                contenders.add(flom(LOCAL, resource, "true", "-o", BEYOND_TIMEOUT_MILLIS, "--busy-status=" + BUSY));
            }
            return contenders.stream()
                    .map(contender -> contender.awaitEnd(LIMIT))
                    .toList();
        }
    }

    @BeforeAll
    static void requireTools() {
        SystemRequirements.requireNamespaces("ip", "sysctl", "curl", "mount", "sed", "haproxy", "python3", "node");
    }

    @BeforeEach
    void writeMachineId() throws IOException {
        Files.writeString(root.resolve("machine-id"), "0123456789abcdef".repeat(2) + "\n");
    }

    @AfterEach
    void stop() {
        servers.close();
        networks.close();
    }

    private static void awaitRunning(RunningProcess... jobs) {
        for (RunningProcess job : jobs) {
            int before = job.text().length();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(job.text().substring(before))
                            .as(job.text())
                            .contains("running"));
        }
    }

    @Test
    void rebootFreesLocalHoldersButNotThoseBehindALocalProxy() throws IOException {
        Boot first = new Boot(networks.host("server"));
        Boot remote = new Boot(networks.host("remote"));
        first.host.connect("eth0", PROXY + "/24", remote.host, "eth0", "10.78.0.2/24");
        Path proxy = Files.writeString(
                root.resolve("haproxy.cfg"),
                "global\n maxconn 50\nlisten flomd\n bind " + PROXY + ":28015\n server one " + LOCAL + ":28015\n");
        first.start("haproxy", "-db", "-f", proxy.toString());
        first.serve("data");
        RunningProcess plain = remote.hold(PROXY, "/remote");
        RunningProcess leased = remote.hold(PROXY, "/remote-leased", LEASE);
        awaitRunning(
                plain,
                leased,
                first.hold(LOCAL, "/plain"),
                first.hold(LOCAL, "/leased", LEASE),
                first.start("PYTHONPATH=src/clients/python/src", "python3", "-Bc", PYTHON),
                first.start("node", "-e", NODE));
        servers.stop("server");
        first.host.killProcesses();

        Boot second = new Boot(first.host);
        second.serve("data");
        assertThat(second.contend("/plain", "/leased", "/python", "/node", "/remote", "/remote-leased"))
                .containsExactly(0, 0, 0, 0, BUSY, BUSY);
        assertThat(servers.log("server")).contains("this host has rebooted, so 4 of its sessions");
        awaitRunning(plain, leased);
    }

    @Test
    void jobsKeepTheirLocksWhenAHostNetworkPodMoves() throws IOException {
        assertJobsSurviveMove(() -> {}, "data", "KUBERNETES_SERVICE_HOST=" + LOCAL);
    }

    @Test
    void jobsKeepTheirLocksWhenTheDataIsCopiedToAnotherHost() throws IOException {
        assertJobsSurviveMove(() -> Commands.run(List.of("cp", "-a", root + "/data", root + "/copy")), "copy");
    }

    /** A clone of the blocks has the same files, inodes and change times, so the same directory stands in for it. */
    @Test
    void jobsKeepTheirLocksWhenTheDiskIsClonedToAnotherMachine() throws IOException {
        assertJobsSurviveMove(() -> cardAddress = "02:00:00:00:00:02", "data");
    }

    private void assertJobsSurviveMove(Runnable move, String directory, String... environment) throws IOException {
        Boot old = new Boot(networks.host("old"));
        old.serve("data", environment);
        RunningProcess plain = old.hold(LOCAL, "/plain");
        RunningProcess leased = old.hold(LOCAL, "/leased", LEASE);
        awaitRunning(plain, leased);
        servers.stop("server");
        move.run();

        Boot next = new Boot(networks.host("next"));
        next.serve(directory, environment);
        assertThat(next.contend("/plain", "/leased")).containsExactly(BUSY, BUSY);
        awaitRunning(plain, leased);
    }
}
