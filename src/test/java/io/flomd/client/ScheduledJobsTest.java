package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.cli.CommandRun;
import io.flomd.server.TestServer;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.TcpRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a scheduled job runs once, or that its client says why it did not. */
@Tag("slow")
class ScheduledJobsTest extends ClientFixture {
    private static final LockRequest JOB = LockRequest.of("/job");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int MAX_RESOURCES = 5;
    private final TcpRelay relay = new TcpRelay(0, server.address().getPort());

    ScheduledJobsTest() throws IOException {
        super(new TestServer(LIMITS.with(TableLimit.RESOURCES, MAX_RESOURCES)));
    }

    @AfterEach
    void closeRelay() throws IOException {
        relay.close();
    }

    private FlomClient throughRelay(Duration lease) {
        return new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", relay.port()))
                .lease(lease)
                .answerTimeout(Duration.ofSeconds(3))
                .build());
    }

    private CommandRun flom(String options) {
        return CommandRun.of(
                ("-a 127.0.0.1 -d 0 -p " + relay.port() + " -r /job --quiet --busy-status=0 " + options).split(" "));
    }

    @Test
    void releaseWaitsUntilKeepTimeIsStored() throws Exception {
        try (FlomClient client = throughRelay(HOUR)) {
            HeldLock lock = client.acquire(JOB);
            relay.loseConnections();
            lock.keepFor(HOUR);
            CompletableFuture<Void> release = CompletableFuture.runAsync(lock::release);
            await().atMost(LIMIT).until(() -> !lock.isHeld());
            assertThat(release).isNotDone();

            relay.breakConnections();

            assertThat(release).succeedsWithin(LIMIT);
        }
        assertThat(client(false).tryAcquire(JOB.notWaiting())).isEmpty();
    }

    @Test
    void commandFailsIfItsSuccessCannotBeRecorded(@TempDir Path folder) throws Exception {
        Path job = Files.writeString(folder.resolve("job"), "touch $0.runs; while [ -e $0.runs ]; do sleep .05; done");
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(
                () -> flom("--lease=4s --on-lost=continue --keep=1h --keep-if=success -- sh " + job));
        await().atMost(LIMIT).until(() -> Files.exists(folder.resolve("job.runs")));
        relay.close();
        Files.delete(folder.resolve("job.runs"));

        assertThat(run.get().exitStatus()).isEqualTo(99);
        assertThat(run.get().err()).containsAnyOf("the job may run again", "lost");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unconfirmedCommitFails(boolean hasLease) throws Exception {
        try (FlomClient client = throughRelay(hasLease ? Duration.ofSeconds(4) : null)) {
            HeldLock invoice = client.acquire(LockRequest.of("_S_invoice[1]"));
            relay.stopAccepting();
            relay.loseConnections();

            assertThatThrownBy(invoice::release).hasMessageContaining("the value may be issued again");
        }
    }

    @Test
    void grantThatNeverArrivesStartsNoKeepTime() throws Exception {
        HeldLock holder = client(false).acquire(JOB);
        try (FlomClient client = throughRelay(HOUR)) {
            CompletableFuture<HeldLock> waiter = client.acquireAsync(JOB.keepFor(HOUR));
            await().atMost(LIMIT).until(() -> waiters() == 1);
            relay.stopAccepting();
            relay.loseAnswers();
            holder.release();
            await().atMost(LIMIT).until(() -> waiters() == 0);

            waiter.cancel(true);

            await().atMost(LIMIT).until(() -> holders() == 0);
        }
    }

    @Test
    void limitIsNotBusy() throws Exception {
        for (int i = 0; i < MAX_RESOURCES; i++) {
            client(false).acquire(LockRequest.of("/other" + i));
        }

        CommandRun run = flom("-o 0 --keep=50m true");

        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).contains("flom.locking.max-resources");
        assertThatThrownBy(() -> client(false).tryAcquire(JOB.notWaiting())).hasMessageContaining("max-resources");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1s"})
    void lockThatIsOnlySetAsideIsNotSkippedSilently(String timeout) throws Exception {
        LockRequest web = LockRequest.of("/web");
        client(false).acquire(web);
        CompletableFuture<HeldLock> hotfix =
                client(true).acquireAsync(JOB.and(web).withPriority(1));
        await().atMost(LIMIT).until(() -> waiters() == 1);

        CommandRun run = flom("-o " + timeout + " true");

        assertThat(run.exitStatus()).isEqualTo(98);
        assertThat(run.err()).contains("set aside");
        assertThat(hotfix).isNotDone();
    }

    @Test
    void timeoutIsNotBusyIfServerHasGoneSilent() throws Exception {
        client(false).acquire(JOB);
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(() -> flom("-o 4s true"));
        await().atMost(LIMIT).until(() -> waiters() == 1);
        relay.stopAccepting();
        relay.loseConnections();

        assertThat(run.get().exitStatus()).isEqualTo(99);
        assertThat(run.get().err()).isNotEmpty();
    }
}
