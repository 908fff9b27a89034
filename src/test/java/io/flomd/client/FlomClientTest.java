package io.flomd.client;

import static io.flomd.testing.ScriptedServer.HEADER;
import static io.flomd.testing.ScriptedServer.first;
import static io.flomd.testing.ScriptedServer.granted;
import static io.flomd.testing.ScriptedServer.later;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;
import static org.awaitility.Awaitility.await;

import io.flomd.client.failover.Call;
import io.flomd.resource.LockMode;
import io.flomd.testing.FreePorts;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Await;
import io.flomd.testing.ScriptedServer.Close;
import io.flomd.testing.ScriptedServer.Pause;
import io.flomd.testing.ScriptedServer.Reset;
import io.flomd.testing.ScriptedServer.Send;
import io.flomd.testing.ScriptedServer.Step;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MostlyWaits
class FlomClientTest {
    private static final LockRequest REQUEST = LockRequest.of("r");
    private static final String PEER_ID = "5f0c1e2d3b4a59687766554433221100";
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private static ClientSettings.Builder settings(ScriptedServer server) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", server.port()))
                .peerId(PEER_ID)
                .program(null);
    }

    private static FlomClient client(ScriptedServer server) {
        return new FlomClient(settings(server).build());
    }

    @Test
    void sendsValidTraceparentAndOmitsInvalidOne() throws InterruptedException {
        AtomicReference<@Nullable String> current = new AtomicReference<>(TRACE);
        try (ScriptedServer server = new ScriptedServer(granted(1), new Await(), new Await(), granted(2));
                FlomClient client = new FlomClient(
                        settings(server).traceparent(current::get).build())) {
            client.acquire(REQUEST).release();
            current.set("\"/>");
            client.acquire(REQUEST).release();
            assertThat(server.received().get(0)).contains(" token=\"1\" traceparent=\"" + TRACE + "\" from=");
            assertThat(server.received().get(2)).endsWith(" token=\"1\"/></msg>");
        }
    }

    @Test
    void propagatesTraceparentToAsyncRequest() throws Exception {
        ThreadLocal<@Nullable String> current = new ThreadLocal<>();
        try (ScriptedServer server = new ScriptedServer(granted(1));
                FlomClient client = new FlomClient(
                        settings(server).traceparent(current::get).build())) {
            current.set(TRACE);
            client.acquireAsync(REQUEST).get(60, TimeUnit.SECONDS).release();
            assertThat(server.received().get(0)).contains(" traceparent=\"" + TRACE + "\"");
        }
    }

    /**
     * The client sends its process description once per connection. It omits the description if that might make the
     * request too long for the server.
     */
    @Test
    void sendsProcessDescriptionOncePerConnection() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1), new Await(), new Await(), granted(2));
                FlomClient client =
                        new FlomClient(settings(server).program("job").build())) {
            client.acquire(REQUEST).release();
            client.acquire(REQUEST).release();
            assertThat(server.received().get(0)).containsPattern(" token=\"1\" process=\"[^ ]+ job\\[\\d+\\]\" from=");
            assertThat(server.received().get(2)).endsWith(" token=\"1\"/></msg>");
        }
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client =
                        new FlomClient(settings(server).program("job").build())) {
            client.acquire(LockRequest.of("a".repeat(220))).release();
            assertThat(server.received().get(0)).doesNotContain("process").hasSizeLessThanOrEqualTo(511);
        }
    }

    @Test
    void asksForSessionTimeoutWithHeartbeatWhenRequestHasNoRoom() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1));
                FlomClient client = client(server)) {
            client.acquire(LockRequest.of("a".repeat(230)));
            await().until(() -> server.received().size() == 2);
            assertThat(server.received().get(0)).doesNotContain(" from=");
            assertThat(server.received().get(1)).contains(" from=\"127.0.0.1:");
        }
    }

    @Test
    void acquiresLockEvenIfTraceparentSupplierThrows() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1));
                FlomClient client = new FlomClient(settings(server)
                        .traceparent(() -> {
                            throw new IllegalStateException("no span");
                        })
                        .build())) {
            assertThat(client.acquire(REQUEST).isHeld()).isTrue();
        }
    }

    /** The original FLoM server closes the connection if a message has 512 bytes or more. */
    @ParameterizedTest
    @CsvSource({"180, 511, true", "181, 445, false"})
    void omitsTraceparentWhenMessageWouldBeTooLong(int letters, int bytes, boolean isTold) throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client =
                        new FlomClient(settings(server).traceparent(() -> TRACE).build())) {
            client.acquire(LockRequest.of("a".repeat(letters))).release();
            assertThat(server.received().get(0)).hasSizeLessThan(512);
            assertThat(server.received().get(0).replaceFirst(" from=\"[^\"]*\" promise=\"0\" stop=\"7000\"", ""))
                    .hasSize(bytes);
            assertThat(server.received().get(0).contains(TRACE)).isEqualTo(isTold);
        }
    }

    @Test
    void heldLockExposesItsTokenAndIgnoresSecondRelease() throws InterruptedException {
        Send grant = new Send(HEADER
                + "<msg level=\"3\" verb=\"1\" step=\"16\"><answer rc=\"0\" element=\"a&amp;b\" token=\"7\"/></msg>");
        try (ScriptedServer server = new ScriptedServer(grant);
                FlomClient client = client(server)) {
            HeldLock lock = client.acquire(LockRequest.of("a.b"));
            assertThat(lock.element()).isEqualTo("a&b");
            assertThat(lock.token()).hasValue(7);
            assertThat(lock.isHeld()).isTrue();
            lock.release();
            lock.release();
            assertThat(lock.isHeld()).isFalse();
            await().until(() -> server.received().size() == 2);
            assertThat(server.received().get(1)).contains("verb=\"2\"").contains("rollback=\"0\"");
        }
    }

    @Test
    void sendsSameBytesAsOriginalFlomWhenFencingTokensAreDisabled() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client =
                        new FlomClient(settings(server).withoutTokens().build())) {
            client.acquire(LockRequest.of("fake")).releaseAfterFailure();
            assertThat(server.received())
                    .containsExactly(
                            HEADER + "<msg level=\"3\" verb=\"1\" step=\"8\"><session peerid=\"" + PEER_ID
                                    + "\"/><resource name=\"ZmFrZQ==\" mode=\"5\" wait=\"1\" create=\"1\" lifespan=\"0\"/></msg>",
                            HEADER
                                    + "<msg level=\"3\" verb=\"2\" step=\"8\"><resource name=\"ZmFrZQ==\" rollback=\"1\" /></msg>");
        }
    }

    @Test
    void sendsLockRequestOptionsToServer() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client = client(server)) {
            client.acquire(LockRequest.of("/a/b")
                            .withMode(LockMode.PR)
                            .notWaiting()
                            .withoutCreation()
                            .keepingUnusedFor(Duration.ofMillis(1500)))
                    .release();
            client.acquire(LockRequest.of("n[9]").withQuantity(3)).release();
            assertThat(server.received().get(0)).contains("mode=\"3\" wait=\"0\" create=\"0\" lifespan=\"1500\"");
            assertThat(server.received().get(2)).contains("wait=\"1\" quantity=\"3\" create=\"1\" lifespan=\"0\"");
        }
    }

    @Test
    void tryAcquireReturnsEmptyWhenLockIsBusy() throws InterruptedException {
        try (ScriptedServer busy = new ScriptedServer(first(4));
                ScriptedServer impossible = new ScriptedServer(first(6));
                FlomClient client = client(busy);
                FlomClient other = client(impossible)) {
            assertThat(client.tryAcquire(REQUEST.notWaiting())).isEmpty();
            assertThatThrownBy(() -> other.tryAcquire(REQUEST)).isInstanceOf(LockNotAcquiredException.class);
        }
    }

    @Test
    void timesOutEvenIfServerKeepsSendingQueueUpdates() {
        Step[] script = {
            first(2),
            new Pause(150),
            later(24, 1),
            new Pause(150),
            later(24, 1),
            new Pause(150),
            later(24, 1),
            new Await()
        };
        try (ScriptedServer server = new ScriptedServer(script);
                FlomClient client = client(server)) {
            long begin = System.nanoTime();
            assertThatThrownBy(() -> client.acquire(REQUEST.waitingAtMost(Duration.ofMillis(250))))
                    .asInstanceOf(type(LockNotAcquiredException.class))
                    .satisfies(e -> assertThat(e.reason()).isEqualTo(LockNotAcquiredException.Reason.TIMEOUT));
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(245));
        }
    }

    @Test
    void timesOutWhenServerNeverAnswers() {
        try (ScriptedServer server = new ScriptedServer(new Await());
                FlomClient client = new FlomClient(
                        settings(server).answerTimeout(Duration.ofMillis(100)).build())) {
            assertThatThrownBy(() -> client.acquire(REQUEST.notWaiting()))
                    .asInstanceOf(type(FlomException.class))
                    .satisfies(e -> assertThat(e.code()).isEqualTo(ReturnCode.NETWORK_TIMEOUT));
            assertThatThrownBy(() -> client.acquire(REQUEST.waitingAtMost(Duration.ofMillis(50))))
                    .isInstanceOf(LockNotAcquiredException.class);
        }
    }

    @Test
    void withdrawsRequestWhenThreadIsInterrupted() throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(1), new Await());
                FlomClient client = client(server)) {
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            Thread waiter = new Thread(() -> {
                try {
                    client.acquire(REQUEST);
                } catch (InterruptedException e) {
                    failure.complete(e);
                }
            });
            waiter.start();
            await().until(() -> waiter.getState() == Thread.State.WAITING
                    && server.received().size() == 1);
            waiter.interrupt();
            assertThat(failure.get(60, TimeUnit.SECONDS)).isInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void sendsNoRequestWhenThreadIsAlreadyInterrupted() {
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client = client(server)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> client.acquire(REQUEST)).isInstanceOf(InterruptedException.class);
            assertThat(server.connections()).isZero();
        }
    }

    @Test
    void notifiesLockLossListenersWhenServerClosesConnection() throws Exception {
        try (ScriptedServer server = new ScriptedServer(first(0), new Pause(50), new Close());
                FlomClient client = client(server)) {
            HeldLock lock = client.acquire(REQUEST);
            CompletableFuture<LockLoss> loss = new CompletableFuture<>();
            lock.onLost(loss::complete);
            assertThat(loss.get(60, TimeUnit.SECONDS).kind()).isEqualTo(LockLoss.Kind.CLOSED_BY_SERVER);
            assertThat(lock.isHeld()).isFalse();
            CompletableFuture<LockLoss> known = new CompletableFuture<>();
            lock.onLost(known::complete);
            assertThat(known).isCompleted();
            assertThatThrownBy(lock::release)
                    .asInstanceOf(type(LockLostException.class))
                    .satisfies(e -> assertThat(e.loss()).isEqualTo(lock.loss()));
        }
    }

    @Test
    void reportsConnectionResetAsBrokenConnection() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0), new Pause(20), new Reset());
                FlomClient client = client(server)) {
            HeldLock lock = client.acquire(REQUEST);
            await().until(() -> lock.loss() != null);
            assertThat(lock.loss().kind()).isEqualTo(LockLoss.Kind.CONNECTION_BROKEN);
        }
    }

    @Test
    void reusesConnectionToFlomdButNotToOriginalFlomServer() throws InterruptedException {
        try (ScriptedServer flomd = new ScriptedServer(granted(1), new Await(), new Await(), granted(2));
                ScriptedServer original = new ScriptedServer(first(0));
                FlomClient client = client(flomd);
                FlomClient other = client(original)) {
            client.acquire(REQUEST).release();
            assertThat(client.pool.idle()).isEqualTo(1);
            assertThat(client.acquire(LockRequest.of("s")).token()).hasValue(2);
            assertThat(flomd.connections()).isEqualTo(1);
            other.acquire(REQUEST).release();
            other.acquire(REQUEST).release();
            assertThat(other.pool.idle()).isZero();
            assertThat(original.connections()).isEqualTo(2);
        }
    }

    @Test
    void replacesIdleConnectionThatServerClosed() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1), new Await(), new Await(), new Close());
                FlomClient client = client(server)) {
            client.acquire(REQUEST).release();
            assertThat(client.acquire(REQUEST).isHeld()).isTrue();
            assertThat(server.connections()).isEqualTo(2);
        }
    }

    @Test
    void keepsNoMoreIdleConnectionsThanConfigured() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1));
                FlomClient client = new FlomClient(settings(server)
                        .maxIdleConnections(1)
                        .maxLocksPerConnection(1)
                        .closeTimeout(Duration.ofMillis(200))
                        .build())) {
            HeldLock one = client.acquire(REQUEST);
            HeldLock two = client.acquire(LockRequest.of("s"));
            one.release();
            two.release();
            assertThat(client.pool.idle()).isEqualTo(1);
        }
    }

    @Test
    void waitsUpToCloseTimeoutForServerToDisconnectAfterReleasingLock() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0), new ScriptedServer.Linger(3000));
                FlomClient client = new FlomClient(
                        settings(server).closeTimeout(Duration.ofMillis(200)).build())) {
            HeldLock lock = client.acquire(REQUEST);
            long begin = System.nanoTime();
            lock.release();
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(195));
        }
    }

    @Test
    void releasesHeldLocksWhenClientCloses() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(granted(1))) {
            FlomClient client = client(server);
            HeldLock lock = client.acquire(REQUEST);
            client.close();
            assertThat(lock.isHeld()).isFalse();
            assertThat(server.received()).hasSize(2);
            assertThatThrownBy(() -> client.acquire(REQUEST)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void asksServerToRollBackOnlyTransactionalSequences() throws InterruptedException {
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client = client(server)) {
            assertThat(client.acquire(LockRequest.of("_S_x[1]")).rollback()).isTrue();
            assertThat(client.acquire(LockRequest.of("_s_x[1]")).rollback()).isFalse();
            assertThat(server.received().get(1)).contains("rollback=\"1\"");
            assertThat(server.received().get(3)).contains("rollback=\"0\"");
        }
    }

    @Test
    void reportsWhichServerIsUnreachable() throws Exception {
        int port = FreePorts.one();
        try (FlomClient client = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", port)));
                FlomClient badPort = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", 70_000)));
                FlomClient badHost =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("no-such-host.invalid", 1)))) {
            assertThatThrownBy(() -> client.tryAcquire(
                            REQUEST.waitingAtMost(client.settings().nodeTimeout())))
                    .isInstanceOf(ServerUnavailableException.class)
                    .hasMessageContaining("127.0.0.1:" + port);
            assertThatThrownBy(() -> badPort.acquire(REQUEST))
                    .isInstanceOf(ServerUnavailableException.class)
                    .hasMessageContaining("70000");
            assertThatThrownBy(() -> badHost.acquire(REQUEST.notWaiting()))
                    .asInstanceOf(type(FlomException.class))
                    .satisfies(e -> assertThat(e.code()).isEqualTo(ReturnCode.GETADDRINFO_ERROR));
        }
    }

    @Test
    void manyThreadsShareOneClient() throws InterruptedException {
        int threads = 50;
        CountDownLatch done = new CountDownLatch(threads);
        try (ScriptedServer server = new ScriptedServer(first(0));
                FlomClient client = client(server)) {
            for (int i = 0; i < threads; i++) {
                new Thread(() -> {
                            try {
                                client.acquire(REQUEST).release();
                                done.countDown();
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        })
                        .start();
            }
            assertThat(done.await(60, TimeUnit.SECONDS)).isTrue();
            assertThat(server.received()).hasSize(2 * threads);
        }
    }

    @Test
    void retryDoesNotRestartLockWaitTimeout() {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.first(1));
                FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())))) {
            Call hourAgo = new Call(System.nanoTime() - Duration.ofHours(1).toNanos(), true, null, null, null);
            assertThatThrownBy(() ->
                            client.router.acquire(LockRequest.of("r").waitingAtMost(Duration.ofMinutes(59)), hourAgo))
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(LockNotAcquiredException.Reason.TIMEOUT));
        }
    }
}
