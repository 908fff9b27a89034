package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.process.ProcessTree;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests flom with a lease, against a real server. */
@MostlyWaits
class LeasedCommandTest {
    @TempDir
    Path dir;

    private TestServer server;
    private int port;

    @BeforeEach
    void start() {
        server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
        port = server.address().getPort();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CommandRun flom(String... args) {
        return CommandRun.at(port, args);
    }

    private boolean isFree(String name) {
        return flom("--quiet", "-r", name, "-o", "0", "--", "true").exitStatus() == 0;
    }

    private static boolean isAlive(Path pidFile) throws IOException {
        return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                .map(ProcessTree::isRunning)
                .orElse(false);
    }

    @Test
    void releasesLockWhenCommandExits() {
        Path out = dir.resolve("out");
        CommandRun run = flom(
                "--lease",
                "--name-hint=no",
                "-r",
                "red.green",
                "--",
                "sh",
                "-c",
                "echo \"$1 $FLOM_RESOURCE $FLOM_ELEMENT $FLOM_FENCING_TOKEN\" > " + out + "; exit 3",
                "sh");
        assertThat(run).isEqualTo(new CommandRun(3, "", ""));
        assertThat(out).content().matches("red red.green red [1-9][0-9]*\n");
        assertThat(server.view().resources())
                .allMatch(resource -> resource.holders().isEmpty());
        assertThat(isFree("red.green")).isTrue();
    }

    @Test
    void refusesSecondJobDuringKeepTime() {
        Path log = dir.resolve("log");
        String[] job = {"-r", "/nightly", "-o", "0", "--keep=1h", "--", "sh", "-c", "echo ran >> " + log};
        assertThat(flom(job)).isEqualTo(new CommandRun(0, "", ""));
        CommandRun second = flom(job);
        assertThat(second.asTheOriginal())
                .isEqualTo(new CommandRun(98, "", "Resource already locked, the lock cannot be obtained\n"));
        assertThat(second.err()).contains("], which has ended and keeps it, at server ");
        assertThat(log).hasContent("ran");
    }

    @Test
    void delaysNextJobUntilKeepTimeEnds() {
        long begin = System.nanoTime();
        assertThat(flom("-r", "/nightly", "--keep=1s", "--", "true").exitStatus())
                .isZero();
        assertThat(flom("-r", "/nightly", "--", "true").exitStatus()).isZero();
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void killsHungJobBeforeAnotherClientGetsLock() throws Exception {
        Path child = dir.resolve("child");
        String deaf = "trap '' TERM; echo $$ > " + child + "; while :; do sleep 0.05; done";
        CompletableFuture<CommandRun> hanging = CompletableFuture.supplyAsync(
                () -> flom("-r", "/import", "--hold=3s", "--kill-after=300ms", "--", "sh", "-c", deaf));
        await().until(() -> Files.exists(child) && Files.size(child) > 0);
        try (FlomClient next = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)));
                HeldLock lock = next.acquire(LockRequest.ofText("/import"))) {
            assertThat(isAlive(child)).isFalse();
            assertThat(lock.isHeld()).isTrue();
        }
        assertThat(hanging.get(60, TimeUnit.SECONDS))
                .isEqualTo(new CommandRun(
                        95, "", "flom: resource '/import': the --hold time has expired; terminating the command\n"));
    }

    @Test
    void canBeConfiguredToKeepCommandRunningAfterLockExpires() throws Exception {
        Path passedOn = dir.resolve("passed-on");
        String patient = "while ! [ -e " + passedOn + " ]; do sleep 0.02; done; exit 4";
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        CompletableFuture<CommandRun> job = CompletableFuture.supplyAsync(() -> CommandRun.at(
                port, err, "-r", "/import", "--hold=200ms", "--on-lost=continue", "--", "sh", "-c", patient));
        // Wait for the loss to be reported. If the job exited first, flom would report a failed release instead.
        await().until(() -> err.size() > 0);
        assertThat(flom("-r", "/import", "--", "touch", passedOn.toString()).exitStatus())
                .isZero();
        assertThat(job.get(60, TimeUnit.SECONDS))
                .isEqualTo(new CommandRun(
                        4,
                        "",
                        "flom: the lock on resource '/import' is lost: its hold time of 200 ms has expired; the"
                                + " command continues without it\n"));
    }

    @Test
    void printsReleaseKeyWhenLockIsAcquiredWithTakeOption() {
        CommandRun first = flom("-r", "/deploy", "--take");
        assertThat(first.exitStatus()).isZero();
        assertThat(first.err()).isEmpty();
        assertThat(first.out()).matches("\\S{22,64}\n");
        assertThat(isFree("/deploy")).isFalse();
        String key = "--release-key=" + first.out();
        assertThat(flom(key)).isEqualTo(new CommandRun(0, "", ""));
        assertThat(isFree("/deploy")).isTrue();
        assertThat(flom(key))
                .isEqualTo(new CommandRun(
                        1, "", "flom: the lock is no longer held: it expired, or was released or revoked\n"));
    }

    @Test
    void printsAssignedElementWhenTakingLockOnResourceSet() {
        CommandRun first = flom("-r", "red.green", "--take");
        assertThat(first.out()).matches("\\S{22,64} red\n");
        assertThat(flom("--release-key", first.out())).isEqualTo(new CommandRun(0, "", ""));
    }

    @Test
    void releasesLockAfterDurationGivenInTakeOption() {
        assertThat(flom("-r", "/deploy", "--take=1s").exitStatus()).isZero();
        await().until(() -> isFree("/deploy"));
    }

    @Test
    void takeOptionFailsWithBusyStatusWhenLockIsAlreadyHeld() {
        assertThat(flom("-r", "/deploy", "--take").exitStatus()).isZero();
        CommandRun busy = flom("-r", "/deploy", "-o", "0", "--take");
        assertThat(busy.asTheOriginal())
                .isEqualTo(new CommandRun(98, "", "Resource already locked, the lock cannot be obtained\n"));
        assertThat(flom("-r", "/deploy", "-o", "20ms", "--busy-status=75", "--quiet", "--take"))
                .isEqualTo(new CommandRun(75, "", ""));
    }
}
