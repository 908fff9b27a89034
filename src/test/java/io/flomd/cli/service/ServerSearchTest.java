package io.flomd.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that flom still gets its lock if the server restarts while flom is waiting, or if the server is down when flom
 * starts.
 */
@MostlyWaits
class ServerSearchTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Test
    void waitingCommandGetsLockAfterServerRestart() throws Exception {
        Path ran = dir.resolve("ran");
        try (TestServer server = new TestServer();
                TestServer next = new TestServer();
                ServerPlace place = new ServerPlace(server.address().getPort());
                FlomClient other = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", server.address().getPort())))) {
            other.acquire(LockRequest.of("r"));
            CompletableFuture<CommandRun> command = CompletableFuture.supplyAsync(() ->
                    CommandRun.at(place.port(), "--reconnect-timeout=2m", "-r", "r", "--", "touch", ran.toString()));
            await().atMost(LIMIT)
                    .until(() -> server.view().resources().stream()
                            .anyMatch(resource -> !resource.waiters().isEmpty()));
            place.end();
            assertThat(ran).doesNotExist();
            place.begin(next.address().getPort());
            // Standard error is not checked, because flom reports the outage only if it reconnects during it.
            assertThat(command.get(LIMIT.toSeconds(), TimeUnit.SECONDS).exitStatus())
                    .isZero();
            assertThat(ran).exists();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--lease"})
    void waitsForUnreachableServerToReturnAndThenRunsCommand(String lease) throws Exception {
        Path ran = dir.resolve("ran");
        try (TestServer next = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
                ServerPlace place = new ServerPlace(0)) {
            String[] words = ("--reconnect-timeout=2m -o 10m -r r " + lease + " -- touch " + ran).split(" +");
            CompletableFuture<CommandRun> command =
                    CompletableFuture.supplyAsync(() -> CommandRun.at(place.port(), words));
            await().atMost(LIMIT).until(() -> place.visits() > 1);
            assertThat(command).isNotDone();
            place.begin(next.address().getPort());
            CommandRun run = command.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(run.exitStatus()).isZero();
            assertThat(run.err())
                    .startsWith("flom: resource 'r': ")
                    .endsWith("; retrying for up to 2m\n")
                    .hasLineCount(1);
            assertThat(ran).exists();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--release-key=KEY", "--extend=KEY=1s"})
    void retriesLeaseOperationsUntilServerIsBack(String action) throws Exception {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
                ServerPlace place = new ServerPlace(0)) {
            int port = server.address().getPort();
            String key = CommandRun.at(port, "-r", "r", "--take").out().strip();
            String option = action.replace("KEY", key);
            CompletableFuture<CommandRun> change =
                    CompletableFuture.supplyAsync(() -> CommandRun.at(place.port(), "--reconnect-timeout=2m", option));
            await().atMost(LIMIT).until(() -> place.visits() > 1);
            assertThat(change).isNotDone();
            place.begin(port);
            CommandRun run = change.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(run.exitStatus()).isZero();
            assertThat(run.err()).endsWith("; retrying for up to 2m\n").hasLineCount(1);
            assertThat(CommandRun.at(port, "-r", "r", "-o", "1m", "--", "true").exitStatus())
                    .isZero();
        }
    }

    @Test
    void doesNotAutoStartServerToReleaseLockByKey() throws IOException {
        Files.writeString(dir.resolve(".flom"), "[Daemon]\nLifespan=5000\n");
        String key = "--release-key=" + "k".repeat(22);
        CommandRun atSocket = CommandRun.in(dir, Map.of(), "-s", dir + "/socket", key);
        CommandRun atPort = CommandRun.in(
                dir, Map.of(), "-a", "127.0.0.1", "-p", Integer.toString(FreePorts.one()), "-o", "20ms", key);
        assertThat(atSocket.exitStatus()).isEqualTo(99);
        assertThat(atSocket.err()).doesNotContain("started", "retrying");
        assertThat(atPort.exitStatus()).isEqualTo(99);
        assertThat(atPort.err()).contains("retrying for up to 20ms").doesNotContain("started");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-d 0", "-d 0 -o 0 --keep=1h", "-o 0 --keep=1h --reconnect-timeout=0", "-o 0"})
    void failsImmediatelyWhenWaitingForServerIsDisabled(String options) throws Exception {
        String[] words = ("-a 127.0.0.1 -p " + FreePorts.one() + " " + options + " -- true").split(" ");
        CommandRun run =
                CommandRun.in(dir, Map.of("FLOMD_JAR", dir.resolve("none").toString()), words);
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains("no server at").doesNotContain("retrying");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-a 127.0.0.1 -p PORT", "-A 127.0.0.1 -P PORT -I 1", "-s DIR/socket"})
    void retriesConfiguredAddressAndStartsNoServerByDefault(String address) {
        String options = address.replace("PORT", "" + FreePorts.one()).replace("DIR", dir.toString());
        CommandRun run = CommandRun.in(
                dir, Map.of("FLOMD_JAR", dir + "/none"), (options + " --reconnect-timeout=2s -- true").split(" "));
        String rule = "; flom starts a temporary server only with -d or Lifespan";
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err())
                .contains(rule + "; retrying for up to 2s\n", rule + "\nflom_client_connect: ret_cod=-105 ")
                .doesNotContain("being started");
    }

    @Test
    void stopsRetryingToConnectWhenLockTimeoutExpires() throws Exception {
        CommandRun run = CommandRun.at(FreePorts.one(), "--reconnect-timeout=2m", "-o", "20ms", "--", "true");
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains("; retrying for up to 20ms\n");
    }
}
