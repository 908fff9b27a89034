package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.failover.Failover;
import io.flomd.client.failover.Patience;
import io.flomd.client.failover.Refusals;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests real clients, with and without a lease, whose server is missing, silent or unreachable. */
@MostlyWaits
@Tag("slow")
class LongOutageTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final int port = FreePorts.one();
    private final List<String> notices = new CopyOnWriteArrayList<>();

    private FlomClient client(boolean hasLease) {
        ClientSettings settings = ClientSettings.builder(ServerAddress.tcp("127.0.0.1", port))
                .lease(hasLease ? Duration.ofSeconds(30) : null)
                .maxOutageWaiters(1)
                .build();
        return new FlomClient(settings, new ClientObserver() {
            @Override
            public void onWaitingForServer(String message) {
                notices.add(message);
            }
        });
    }

    private static LockRequest request(String name, int seconds) {
        return LockRequest.ofText(name).waitingAtMost(Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void surplusCallsFailUntilThePlaceIsFreeAndTheOutageIsReportedOnce(boolean hasLease) {
        try (FlomClient client = client(hasLease)) {
            CompletableFuture<HeldLock> worker = client.acquireAsync(request("/worker", 300));
            CompletableFuture<HeldLock> page = client.acquireAsync(request("/page", 30));
            Callable<String> failure = () -> client.acquireAsync(request("/surplus", 1))
                    .handle((lock, why) -> why.getMessage())
                    .join();
            await().atMost(LIMIT).until(failure, message -> message.contains("maxOutageWaiters"));
            assertThat(client.outageRejections()).isOne();
            page.cancel(false);
            await().atMost(LIMIT).until(failure, message -> !message.contains("maxOutageWaiters"));
            assertThat(worker).isNotDone();
            assertThat(notices).singleElement().asString().contains("127.0.0.1:" + port, "refused", "for up to ");
        }
    }

    @Test
    void callThatFailsAmongManyWaitingOnesNamesTheMissingLimit() {
        ClientSettings settings = ClientSettings.builder(ServerAddress.tcp("127.0.0.1", port))
                .lease(Duration.ofSeconds(30))
                .build();
        try (FlomClient client = new FlomClient(settings, ClientObserver.NONE)) {
            List<CompletableFuture<HeldLock>> pages = Stream.of("/a", "/b", "/c")
                    .map(name -> client.acquireAsync(request(name, 30)))
                    .toList();
            assertThatThrownBy(() -> client.acquire(request("/d", 2)))
                    .isInstanceOf(ServerUnavailableException.class)
                    .hasMessageContainingAll("refused", "4 calls were waiting", "maxOutageWaiters");
            pages.forEach(page -> page.cancel(false));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsAPortThatDoesNotAnswer(boolean hasLease) throws IOException {
        try (ServerSocket silent = new ServerSocket(port, 50, LOOPBACK);
                FlomClient client = client(hasLease)) {
            CompletableFuture<HeldLock> call = client.acquireAsync(request("/a", 25));
            await().atMost(LIMIT).until(() -> !notices.isEmpty() || call.isDone());
            assertThat(notices).singleElement().asString().contains(silent.getLocalPort() + " did not answer");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs a listener that drops requests when its backlog is full")
    void hostThatDropsPacketsIsNoBusyLock(boolean hasLease) throws IOException {
        try (ServerSocket full = new ServerSocket(port, 1, LOOPBACK);
                Socket first = new Socket();
                Socket second = new Socket();
                FlomClient client = client(hasLease)) {
            first.connect(full.getLocalSocketAddress());
            second.connect(full.getLocalSocketAddress());
            for (int millis : new int[] {2_000, 2_000, 100}) {
                assertThatThrownBy(() -> client.lock("/a").tryLock(millis, TimeUnit.MILLISECONDS))
                        .isInstanceOf(FlomException.class)
                        .hasMessageContaining("127.0.0.1:" + port);
            }
        }
    }

    @Test
    void tlsFailsAtOnceOnAnAnswerInPlainText() throws IOException {
        try (ServerSocket plain = new ServerSocket(port, 1, LOOPBACK);
                FlomClient client = new FlomClient(ClientSettings.builder(ServerAddress.tcp("127.0.0.1", port))
                        .clientToken(new ClientToken(null, () -> "token"))
                        .build())) {
            CompletableFuture<HeldLock> call = client.acquireAsync(request("/a", 300));
            try (Socket accepted = plain.accept()) {
                accepted.getOutputStream()
                        .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(call)
                        .failsWithin(LIMIT)
                        .withThrowableOfType(ExecutionException.class)
                        .withMessageContaining("TLS handshake");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, false, false",
        "true, false, false, true",
        "false, true, false, true",
        "false, false, true, true"
    })
    void shutdownEndsNeitherAQueuedWaitNorBegunWork(
            boolean isQueued, boolean finishesWork, boolean holdsLocks, boolean continues) {
        ClientSettings settings = ClientSettings.of(ServerAddress.tcp("127.0.0.1", port));
        Patience patience = new Patience(Patience.Limits.of(request("/a", 300), settings), null, settings, 0, 0);
        patience.finishesWork = finishesWork;
        if (isQueued) {
            patience.onQueued(0);
            patience.onQueueLost(Refusals.silence("a"), 0);
        }
        Failover failover = new Failover(settings);
        failover.onShutdown(() -> holdsLocks);
        assertThat(patience.onRound(failover.searchForCall().onUnreachable(Refusals.silence("a")), 1) >= 0)
                .isEqualTo(continues);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shortWaitsSoonReportAFrozenServerAsAnOutage(boolean hasLease) throws IOException {
        try (ServerSocket frozen = new ServerSocket(port, 200, LOOPBACK);
                FlomClient client = client(hasLease)) {
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> client.lock("/a").tryLock(1, TimeUnit.SECONDS))
                            .isNotInstanceOf(LockNotAcquiredException.class)
                            .hasMessageContaining(frozen.getLocalPort() + " did not answer"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shutdownOutlastsAShortOutage(boolean hasLease) {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10));
                ServerPlace place = new ServerPlace(0);
                FlomClient client = new FlomClient(ClientSettings.builder(ServerAddress.tcp("127.0.0.1", place.port()))
                        .lease(hasLease ? LIMIT : null)
                        .build())) {
            JobLocks.beginShutdown(client);
            CompletableFuture<HeldLock> call = client.acquireAsync(request("/a", 300));
            await().atMost(LIMIT).until(() -> client.calls.failover.outage() != null);
            place.begin(server.address().getPort());
            assertThat(call).succeedsWithin(LIMIT);
        }
    }

    @Test
    void shutdownEndsAWaitOnlyWhenTheLastLockIsReleased() throws Exception {
        TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 10));
        try (server;
                ServerPlace place = new ServerPlace(server.address().getPort());
                FlomClient client = new FlomClient(ClientSettings.builder(ServerAddress.tcp("127.0.0.1", place.port()))
                        .lease(Duration.ofMinutes(5))
                        .build())) {
            HeldLock outer = client.acquire(request("/outer", 300));
            place.end();
            JobLocks.beginShutdown(client);
            CompletableFuture<HeldLock> inner = client.acquireAsync(request("/inner", 300));
            await().atMost(LIMIT).until(() -> client.calls.outageLimit.isTooOldForShutdown(System.nanoTime()));
            int visits = place.visits();
            await().atMost(LIMIT).until(() -> place.visits() > visits + 1);
            assertThat(inner).isNotDone();
            outer.release();
            assertThat(inner)
                    .failsWithin(LIMIT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("shutting down");
        }
    }
}
