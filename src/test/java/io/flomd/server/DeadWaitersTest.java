package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.conformance.Rule;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LeaseSecret;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.LeaseStatus;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks which ends of a connection withdraw the waiting requests of a lease. */
class DeadWaitersTest {
    private static final String SECRET = "0123456789-abcdefghijk";
    private static final LeaseKey KEY = LeaseSecret.keyOf(SECRET);

    private static final LockLimits LEASES = LockLimits.INITIAL.with(TableLimit.LEASES, 10);

    private final TestServer server = new TestServer(LEASES);
    private final TestClient holder = server.connect();

    @BeforeEach
    void hold() {
        assertThat(holder.lock("busy")).contains("rc=\"0\"");
    }

    @AfterEach
    void stop() {
        holder.close();
        server.close();
    }

    @Test
    @Rule("LK-385")
    void withdrawsOnlyTheWaitersOfTheProcessThatHasEnded() {
        try (TestClient other = watched()) {
            try (TestClient dying = watched()) {
                dying.send(lock("free", 1)).receive();
                dying.send(lock("busy", 2)).receive();
                other.send(lock("busy", 3)).receive();
                dying.send(lock("busy", 4)).receive();
            }

            await().untilAsserted(() -> assertThat(waiting(server)).containsExactly(3L));
            LeaseStatus ofHolder =
                    server.engine.query(table -> table.lease(KEY, 1).status());
            assertThat(ofHolder).isEqualTo(LeaseStatus.HELD);
            assertThat(server.applied).noneMatch(LeaseCommand.Abandon.class::isInstance);
        }
    }

    @Test
    void admitsAnotherCallerOfAScheduledJobWhenTheWaiterOfItsHostHasEnded() {
        String otherSecret = SECRET + "-other";
        try (TestClient other = server.connect()) {
            other.send(open("127.0.0.1:1").replace(SECRET, otherSecret)).receive();
            try (TestClient dying = watched()) {
                assertThat(dying.send(awaitJob(SECRET)).receive()).contains("job-due");
                assertThat(other.send(awaitJob(otherSecret)).receive()).contains("job-host-waits");
            }

            await().until(() -> other.send(awaitJob(otherSecret)).receive().contains("job-due"));
            assertThat(server.engine.counts().leases()).isEqualTo(2);
        }
    }

    @Test
    void keepsWaitersAfterAResetOrBehindAProxy() {
        try (TestClient reset = watched();
                TestClient proxied = server.connect()) {
            reset.send(lock("busy", 1)).receive();
            proxied.send(open("127.0.0.1:1")).receive();
            proxied.send(lock("busy", 2)).receive();
            reset.reset();
        }

        awaitConnections(server, 1);
        assertThat(waiting(server)).containsExactly(1L, 2L);
    }

    @Test
    void writesNothingForAProcessThatDoesNotWait() {
        try (TestClient dying = watched()) {
            dying.send(lock("free", 1)).receive();
        }

        awaitConnections(server, 1);
        assertThat(server.applied)
                .filteredOn(LeaseCommand.class::isInstance)
                .hasExactlyElementsOfTypes(LeaseCommand.Open.class, LeaseCommand.Acquire.class);
    }

    @Test
    void splitsAWithdrawalThatIsTooLargeForOneCommand() {
        server.engine.withdraw(
                KEY,
                LongStream.rangeClosed(1, LeaseCommand.Withdraw.MAX_NUMBERS + 1)
                        .boxed()
                        .toList());

        await().untilAsserted(() -> assertThat(server.applied)
                .filteredOn(LeaseCommand.Withdraw.class::isInstance)
                .extracting(
                        command -> ((LeaseCommand.Withdraw) command).numbers().get(0))
                .containsExactly(LeaseCommand.Withdraw.MAX_NUMBERS + 1L, 1L));
    }

    @Test
    void withdrawsWaitersWhenTheLastUnixSocketOfTheLeaseEnds(@TempDir Path folder) throws IOException {
        Path path = folder.resolve("socket");
        try (TestServer local = new TestServer(
                        TestServer.with(TestServer.settings("127.0.0.1"), "socketPath", path.toString()),
                        EngineClock.WALL,
                        LEASES,
                        ZoneOffset.UTC,
                        (command, effects) -> {});
                TestClient busy = local.connect();
                SocketChannel slow = SocketChannel.open(UnixDomainSocketAddress.of(path));
                SocketChannel next = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
            busy.lock("busy");
            ask(slow, open("local"));
            ask(slow, lock("busy", 1));
            ask(next, open("local"));
            slow.shutdownOutput();
            awaitConnections(local, 2);
            assertThat(waiting(local)).containsExactly(1L);

            ask(next, lock("busy", 1));
            next.shutdownOutput();

            await().untilAsserted(() -> assertThat(waiting(local)).isEmpty());
        }
    }

    @Test
    void liveClientAsksAgainWhenItsRequestIsWithdrawn() throws Exception {
        ServerAddress address =
                new ServerAddress.Tcp("127.0.0.1", server.address().getPort());
        try (FlomClient client = new FlomClient(
                ClientSettings.builder(address).lease(Duration.ofHours(1)).build())) {
            CompletableFuture<HeldLock> lock = client.acquireAsync(LockRequest.of("busy"));
            await().until(() -> !requests().isEmpty());
            LeaseCommand.Acquire first = requests().get(0);

            server.engine.withdraw(first.key(), List.of(first.number()));

            await().until(() -> requests().stream().anyMatch(request -> request.number() > first.number()));
            holder.unlock("busy");
            lock.get(1, TimeUnit.MINUTES).release();
        }
    }

    private List<LeaseCommand.Acquire> requests() {
        return server.applied.stream()
                .filter(LeaseCommand.Acquire.class::isInstance)
                .map(LeaseCommand.Acquire.class::cast)
                .toList();
    }

    /**
     * Waits until the sessions of all other connections have ended, which follows any withdrawal. The lease is a
     * session too.
     */
    private static void awaitConnections(TestServer server, int count) {
        await().until(() -> server.engine.counts().sessions() == count + 1);
    }

    private static List<Long> waiting(TestServer server) {
        return server.engine.query(table -> table.waitingRequests(KEY));
    }

    private TestClient watched() {
        TestClient client = server.connect();
        assertThat(client.send(open("127.0.0.1:" + client.localPort())).receive())
                .contains("rc=\"0\"");
        return client;
    }

    private static void ask(SocketChannel channel, String message) throws IOException {
        channel.write(StandardCharsets.UTF_8.encode(message));
        assertThat(channel.read(ByteBuffer.allocate(1_024))).isPositive();
    }

    private static String open(String address) {
        return TestClient.lockMessage("are-you-there", 5, false)
                .replace("peerid=\"x\"", "peerid=\"x\" lease=\"" + SECRET + "\" ttl=\"3600000\"")
                .replace("/></msg>", " process=\"root@host job\" watch=\"" + address + "\"/></msg>");
    }

    private static String awaitJob(String secret) {
        return TestClient.lockMessage("!WAIT  0 0 run 1 " + System.currentTimeMillis() + " 0 0 0 busy", 5, false)
                .replace("peerid=\"x\"", "peerid=\"x\" lease=\"" + secret + "\"");
    }

    private static String lock(String name, long number) {
        return TestClient.lockMessage(name, 5, true).replace("/></msg>", " request=\"" + number + "\"/></msg>");
    }
}
