package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.observability.Meters;
import io.flomd.server.Drain;
import io.flomd.server.TestClient;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --without-server=run} runs a command without its lock only if no lock server is reachable. */
@MostlyWaits
class UnlockedFallbackTest {
    private static final String REFUSAL = "--without-server=run does not apply, because ";

    @TempDir
    Path dir;

    private CommandRun flom(int port, String options) {
        String script = "echo \"$FLOM_RESOURCE,$FLOM_RESOURCE_2,$FLOM_FENCING_TOKEN,$1\" > " + result();
        List<String> args = new ArrayList<>(List.of(options.split(" ")));
        args.addAll(List.of("--without-server=run", "--", "sh", "-c", script, "sh"));
        return CommandRun.at(port, args.toArray(String[]::new));
    }

    private Path result() {
        return dir.resolve("result");
    }

    private static TestServer server() {
        return new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"-r /a | /a,,,", "-r /a -r n[2] --lease | /a,n[2],,", "-r a.b --element=b | a.b,,,b"})
    void omitsFencingTokenWhenRunningWithoutLock(String options, String variables) {
        assertThat(flom(FreePorts.one(), options).exitStatus()).isZero();
        assertThat(result()).hasContent(variables);
    }

    @ParameterizedTest
    @ValueSource(strings = {"red.green.blue", "_s_invoice[1]"})
    void refusesToRunWithoutLockWhenResourceNeedsServerToAssignAnElement(String name) {
        CommandRun run = flom(FreePorts.one(), "-r " + name);

        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains(REFUSAL + "only a server can assign an element");
        assertThat(result()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--lease"})
    void doesNotFallBackToRunningUnlockedWhenServerIsDraining(String lease) throws Exception {
        try (TestServer server = server();
                TestClient holder = server.connect()) {
            int port = server.address().getPort();
            holder.lock("/job");
            CompletableFuture<CommandRun> waiter =
                    CompletableFuture.supplyAsync(() -> flom(port, "-r /job --reconnect-timeout=200ms " + lease));
            await().until(() -> server.view().resources().stream()
                    .anyMatch(job -> !job.waiters().isEmpty()));
            new Drain(server.server, Duration.ofHours(1), new Meters(new SimpleMeterRegistry()), () -> {})
                    .begin("a test");

            assertThat(waiter.get(1, TimeUnit.MINUTES).exitStatus()).isEqualTo(99);
            CommandRun newcomer = flom(port, "-r /job -o 0 " + lease);
            assertThat(newcomer.exitStatus()).isEqualTo(99);
            assertThat(newcomer.err()).contains(REFUSAL + "a server has responded");
            assertThat(result()).doesNotExist();
        }
    }

    @Test
    void doesNotFallBackToRunningUnlockedWhenOnlyHttpPortIsDown() {
        try (TestServer server = server();
                TestClient holder = server.connect()) {
            holder.lock("/job");
            String http = "--show-url=http://127.0.0.1:" + FreePorts.one();

            CommandRun run = flom(server.address().getPort(), "-r /job --take-over --reason=x " + http);

            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(result()).doesNotExist();
        }
    }
}
