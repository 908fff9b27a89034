package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.engine.EngineClock;
import io.flomd.resource.LockMode;
import io.flomd.server.TestServer;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.LockCommand;
import io.flomd.table.model.LockEffect;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.LockView;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ScriptedServer.Await;
import io.flomd.testing.ScriptedServer.Close;
import io.flomd.testing.ServerPlace;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that when a node hangs or stops, its requests fail over to another node, or to the same node after a restart.
 */
@MostlyWaits
class FailoverTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final LockRequest REQUEST = LockRequest.of("r");

    /** Two nodes that share one lock table. */
    private final TestServer first = new TestServer();

    private final TestServer second = new TestServer(engine -> first.engine);
    private final ServerPlace firstPlace = new ServerPlace(first.address().getPort());
    private final ServerPlace secondPlace = new ServerPlace(second.address().getPort());

    @AfterEach
    void stop() {
        firstPlace.close();
        secondPlace.close();
        second.close();
        first.close();
    }

    private ClientSettings.Builder settings() {
        return ClientSettings.builder(
                ServerAddress.tcp("127.0.0.1:" + firstPlace.port() + ",127.0.0.1", secondPlace.port()));
    }

    private FlomClient client() {
        return new FlomClient(settings().build());
    }

    private boolean hasWaiters() {
        return first.view().resources().stream()
                .anyMatch(resource -> !resource.waiters().isEmpty());
    }

    private static CompletableFuture<HeldLock> acquire(FlomClient client, LockRequest request) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return client.acquire(request);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static HeldLock get(CompletableFuture<HeldLock> lock) throws Exception {
        return lock.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 6000})
    void failsOverWhenNodeIsFrozen(long limitMillis) throws Exception {
        firstPlace.freeze();
        LockRequest request =
                limitMillis < 0 ? REQUEST.waitingForever() : REQUEST.waitingAtMost(Duration.ofMillis(limitMillis));
        try (FlomClient client = client()) {
            // Connect before requesting the lock, which is what the flom command does.
            client.connect();
            long beginNanos = System.nanoTime();
            HeldLock lock = client.acquire(request);
            assertThat(lock.server()).endsWith(":" + secondPlace.port());
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos)).isLessThan(Duration.ofSeconds(20));
            lock.release();
        }
    }

    @Test
    void failsOverFromFrozenNodeBeforeAnswerTimeoutExpires() throws Exception {
        firstPlace.freeze();
        try (FlomClient client = new FlomClient(settings()
                .answerTimeout(Duration.ofSeconds(6))
                .nodeTimeout(Duration.ofSeconds(10))
                .build())) {
            assertThat(client.acquire(REQUEST.waitingAtMost(LIMIT)).server()).endsWith(":" + secondPlace.port());
        }
    }

    @Test
    void shortWaitTimesOutWhenOneNodeIsStoppingAndConnectingToTheOtherIsSlow() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        ClientObserver delay = new ClientObserver() {
            @Override
            public void onConnecting(String server) {
                if (server.endsWith(":" + secondPlace.port())) {
                    end.join();
                }
            }
        };
        try (ScriptedServer stopping = new ScriptedServer(new Close());
                FlomClient client = new FlomClient(
                        ClientSettings.of(
                                ServerAddress.tcp("127.0.0.1:" + stopping.port() + ",127.0.0.1", secondPlace.port())),
                        delay)) {
            assertThatThrownBy(() -> client.acquire(REQUEST.waitingAtMost(Duration.ofMillis(900))))
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.TIMEOUT));
        } finally {
            end.complete(null);
        }
    }

    @Test
    void staysOnNewNodeAfterFailoverEvenIfOldNodeRecovers() throws Exception {
        firstPlace.freeze();
        try (FlomClient client = new FlomClient(settings()
                .nodeTimeout(Duration.ofSeconds(2))
                .maxIdleConnections(0)
                .build())) {
            client.acquire(REQUEST).release();
            firstPlace.thaw();
            for (int i = 0; i < 3; i++) {
                try (HeldLock lock = client.acquire(REQUEST)) {
                    assertThat(lock.server()).endsWith(":" + secondPlace.port());
                }
            }
            secondPlace.end();
            try (HeldLock lock = client.acquire(REQUEST)) {
                assertThat(lock.server()).endsWith(":" + firstPlace.port());
            }
        }
    }

    @Test
    void avoidsFrozenNodeAfterFirstTimeout() throws Exception {
        try (FlomClient client = client()) {
            HeldLock one = client.acquire(LockRequest.of("a"));
            for (int i = 0; i < 5; i++) {
                client.connect();
            }
            assertThat(one.server()).endsWith(":" + firstPlace.port());
            firstPlace.freeze();
            assertThat(client.acquire(REQUEST).server()).endsWith(":" + secondPlace.port());
            long beginNanos = System.nanoTime();
            assertThat(client.acquire(LockRequest.of("s")).server()).endsWith(":" + secondPlace.port());
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos)).isLessThan(Duration.ofSeconds(2));
            assertThat(one.isHeld()).isTrue();
            firstPlace.thaw();
            one.release();
        }
    }

    @Test
    void waitingRequestFailsOverWhenItsNodeStops() throws Exception {
        try (FlomClient client = client();
                FlomClient other =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", secondPlace.port())))) {
            HeldLock held = other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            CompletableFuture<Optional<HeldLock>> limited = CompletableFuture.supplyAsync(() -> {
                try {
                    return client.tryAcquire(REQUEST.waitingAtMost(LIMIT));
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
            await().atMost(LIMIT)
                    .until(() -> first.view().resources().stream()
                            .anyMatch(resource -> resource.waiters().size() == 2));
            firstPlace.end();
            await().atMost(LIMIT)
                    .until(() -> first.engine.counts().sessions() == 3
                            && hasWaiters()
                            && first.view().resources().get(0).waiters().size() == 2);
            held.release();
            CompletableFuture.anyOf(waiter, limited).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            if (waiter.isDone()) {
                get(waiter).release();
                limited.get(LIMIT.toSeconds(), TimeUnit.SECONDS).orElseThrow().release();
            } else {
                limited.get().orElseThrow().release();
                get(waiter).release();
            }
        }
    }

    @Test
    void waitingRequestKeepsItsOptionsAfterFailover() throws Exception {
        try (FlomClient client = client();
                FlomClient other =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", secondPlace.port())))) {
            HeldLock held = other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter =
                    acquire(client, REQUEST.withPriority(9).withGroup("main").withReason("hotfix"));
            await().atMost(LIMIT).until(this::hasWaiters);
            LockView.Waiter before = waiters().get(0);
            AcquireOptions wanted = new AcquireOptions(9, "main", null, "hotfix", false);
            assertThat(before.options())
                    .usingRecursiveComparison()
                    .ignoringFields("waitedMillis")
                    .isEqualTo(wanted);
            firstPlace.end();
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(waiters())
                            .filteredOn(waiting -> !waiting.session().equals(before.session()))
                            .extracting(LockView.Waiter::options)
                            .usingRecursiveFieldByFieldElementComparatorIgnoringFields("waitedMillis")
                            .containsExactly(wanted));
            held.release();
            get(waiter).release();
        }
    }

    /**
     * When the older request is resent after a failover, it may reach the server after the newer request. It must not
     * replace the newer one.
     */
    @Test
    void doesNotReplaceNewerRequestWithOlderOneResentAfterFailover() throws Exception {
        try (FlomClient client = client();
                FlomClient other =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", secondPlace.port())))) {
            HeldLock held = other.acquire(REQUEST);
            CompletableFuture<HeldLock> old = acquire(client, REQUEST.withGroup("main"));
            await().atMost(LIMIT).until(this::hasWaiters);
            firstPlace.end();
            CompletableFuture<HeldLock> newer =
                    acquire(other, REQUEST.withGroup("main").withReason("newer"));
            assertThatThrownBy(() -> get(old)).hasRootCauseInstanceOf(ReplacedException.class);
            held.release();
            get(newer).release();
        }
    }

    private List<LockView.Waiter> waiters() {
        return first.view().resources().stream()
                .flatMap(resource -> resource.waiters().stream())
                .toList();
    }

    @Test
    void waitingRequestSurvivesRestartOfSingleServer() throws Exception {
        ClientSettings settings = ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", firstPlace.port()));
        // The holder connects directly instead of through the proxy. Otherwise the proxy might disconnect the holder
        // just before the waiter, and the waiter would get the lock and then lose it.
        ClientSettings aside = ClientSettings.of(
                new ServerAddress.Tcp("127.0.0.1", first.address().getPort()));
        try (FlomClient client = new FlomClient(settings);
                FlomClient other = new FlomClient(aside);
                TestServer next = new TestServer()) {
            other.acquire(REQUEST);
            Lock lock = client.lock("r");
            CompletableFuture<Boolean> waiter = CompletableFuture.supplyAsync(() -> {
                lock.lock();
                lock.unlock();
                return true;
            });
            await().atMost(LIMIT).until(this::hasWaiters);
            firstPlace.end();
            assertThat(waiter).isNotDone();
            firstPlace.begin(next.address().getPort());
            assertThat(waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void waitingRequestFailsOverWhenItsServerShutsDown() throws Exception {
        try (FlomClient client = client();
                FlomClient other =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", secondPlace.port())))) {
            HeldLock held = other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(this::hasWaiters);
            first.shutDown(false);
            await().atMost(LIMIT).until(() -> first.endIsKnown && hasWaiters());
            held.release();
            assertThat(get(waiter).server()).endsWith(":" + secondPlace.port());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newRequestFailsOverWhenServerIsShuttingDown(boolean waits) throws Exception {
        String retired = ScriptedServer.first(ReturnCode.LOCK_BUSY.code())
                .text()
                .replace("rc=\"4\"", "rc=\"4\" state=\"retired\"");
        try (ScriptedServer ending = new ScriptedServer(new ScriptedServer.Send(retired));
                FlomClient client = new FlomClient(ClientSettings.of(
                        ServerAddress.tcp("127.0.0.1:" + ending.port() + ",127.0.0.1", secondPlace.port())))) {
            LockRequest request = waits ? REQUEST : REQUEST.notWaiting();
            assertThat(client.acquire(request).server()).endsWith(":" + secondPlace.port());
            assertThat(ending.received()).hasSize(1);
        }
    }

    @Test
    void waitingRequestFailsWhenServerStaysDownLongerThanReconnectTimeout() throws Exception {
        Duration limit = Duration.ofMillis(300);
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.first(1), new Await());
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", server.port()))
                                .reconnectTimeout(limit)
                                .build())) {
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(() -> server.received().size() == 1);
            CompletableFuture<HeldLock> limited = acquire(client, REQUEST.waitingAtMost(Duration.ofMillis(200)));
            // On a busy machine, the withdrawal of the second request may have arrived too.
            await().atMost(LIMIT).until(() -> server.received().size() >= 2);
            long beginNanos = System.nanoTime();
            server.close();
            assertThatThrownBy(() -> get(limited))
                    .cause()
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.TIMEOUT));
            assertThatThrownBy(() -> get(waiter))
                    .cause()
                    .isInstanceOfSatisfying(
                            FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.RECV_ERROR))
                    .hasMessageContaining("no server accepted the request again within 300 ms");
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos)).isGreaterThanOrEqualTo(limit);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotRetryRequestThatOperatorRemoved(boolean sharesItsConnection) throws Exception {
        try (FlomClient client = client();
                FlomClient other = client()) {
            other.acquire(REQUEST);
            if (sharesItsConnection) {
                client.acquire(LockRequest.of("another"));
            }
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(this::hasWaiters);
            LockView.Waiter queued = first.view().resources().stream()
                    .flatMap(resource -> resource.waiters().stream())
                    .findFirst()
                    .orElseThrow();
            first.engine.revoke(queued.session(), REQUEST.resource(), queued.request(), "not now");
            assertThatThrownBy(() -> get(waiter))
                    .cause()
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.BUSY))
                    .hasMessageContaining("an operator has removed the request from the queue");
            assertThat(hasWaiters()).isFalse();
        }
    }

    @Test
    void doesNotReportLockAsBusyWhenServerIsDraining() throws Exception {
        try (FlomClient client = client()) {
            HeldLock held = client.acquire(LockRequest.of("held"));
            HeldLock other = client.acquire(LockRequest.of("other"));
            CompletableFuture<HeldLock> waiter = acquire(client, LockRequest.of("held"));
            await().atMost(LIMIT).until(this::hasWaiters);
            first.shutDown(false);
            await().atMost(LIMIT).until(() -> first.server.isDraining());
            for (int i = 0; i < 3; i++) {
                Optional<HeldLock> free =
                        client.tryAcquire(LockRequest.of("free" + i).notWaiting());
                assertThat(free)
                        .isPresent()
                        .get()
                        .extracting(HeldLock::server)
                        .asString()
                        .endsWith(":" + secondPlace.port());
            }
            assertThat(client.tryAcquire(LockRequest.of("held").notWaiting())).isEmpty();
            held.release();
            assertThat(get(waiter).server()).endsWith(":" + secondPlace.port());
            other.release();
        }
    }

    @Test
    void opensAnotherConnectionWhenPerConnectionLockLimitIsReached() throws Exception {
        List<LockEffect> seen = new CopyOnWriteArrayList<>();
        try (TestServer small = new TestServer(
                        TestServer.settings("127.0.0.1"),
                        EngineClock.WALL,
                        LockLimits.INITIAL.with(TableLimit.LOCKS_PER_SESSION, 3),
                        ZoneOffset.UTC,
                        (command, effects) -> seen.addAll(effects));
                FlomClient client = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", small.address().getPort())));
                FlomClient other = new FlomClient(ClientSettings.of(
                        new ServerAddress.Tcp("127.0.0.1", small.address().getPort())))) {
            HeldLock foreign = other.acquire(LockRequest.of("foreign"));
            for (int i = 0; i < 10; i++) {
                assertThat(client.lock("r" + i).tryLock()).as("lock %d", i).isTrue();
                assertThat(client.lock("foreign").tryLock()).isFalse();
            }
            assertThat(small.engine.counts().sessions()).isEqualTo(5);
            assertThat(foreign.isHeld()).isTrue();

            // All connections are full except the one that already holds "r9". To lock "r9" again, the client must open
            // a new connection instead of trying the full ones.
            seen.clear();
            client.acquire(LockRequest.of("r9").withMode(LockMode.NL));
            assertThat(seen).noneMatch(LockEffect.Refused.class::isInstance);
        }
    }

    /** Creates a client whose first node receives the request and then disconnects without answering. */
    private FlomClient clientOfFailingNode(ScriptedServer ending) {
        return clientOfFailingNode(ending, LIMIT);
    }

    private FlomClient clientOfFailingNode(ScriptedServer ending, Duration answerTimeout) {
        return new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1:" + ending.port() + ",127.0.0.1", secondPlace.port()))
                .answerTimeout(answerTimeout)
                .nodeTimeout(LIMIT)
                .build());
    }

    private long requests() {
        return first.applied.stream()
                .filter(command -> command instanceof LockCommand.Acquire)
                .count();
    }

    @Test
    void tryAcquireRetriesAfterFailoverWhenLockSeemsHeldBySameClient() throws Exception {
        try (ScriptedServer ending = new ScriptedServer(new Close());
                FlomClient client = clientOfFailingNode(ending);
                // The client "itself" has the same process description as "client". Its lock therefore looks like a
                // grant to "client" whose reply was lost.
                FlomClient itself = client()) {
            HeldLock granted = itself.acquire(REQUEST);
            CompletableFuture<Optional<HeldLock>> asked =
                    CompletableFuture.supplyAsync(() -> client.tryAcquireUninterruptibly(REQUEST.notWaiting()));
            await().atMost(LIMIT).until(() -> requests() > 3 || asked.isDone());
            assertThat(asked).isNotDone();
            granted.release();
            assertThat(asked.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isPresent();
        }
    }

    @Test
    void tryAcquireFailsWhenItsOwnUnansweredGrantIsNeverReleased() throws Exception {
        try (ScriptedServer ending = new ScriptedServer(new Close());
                FlomClient client = clientOfFailingNode(ending, Duration.ofSeconds(2));
                FlomClient itself = client()) {
            itself.acquire(REQUEST);
            assertThatThrownBy(() -> client.tryAcquire(REQUEST.notWaiting()))
                    .isInstanceOfSatisfying(
                            FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.NETWORK_TIMEOUT));
        }
    }

    @Test
    void reportsBusyAfterFailoverWhenAnotherProcessHoldsLock() throws Exception {
        try (ScriptedServer ending = new ScriptedServer(new Close());
                FlomClient client = clientOfFailingNode(ending);
                FlomClient other = new FlomClient(settings().program("other").build())) {
            other.acquire(REQUEST);
            long before = requests();
            assertThat(client.tryAcquire(REQUEST.notWaiting())).isEmpty();
            assertThat(requests()).isEqualTo(before + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void notifiesObserverOnceWhenOutageStartsAndOnceWhenItEnds(boolean isFrozen) throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onServersAway(String why) {
                told.add(why);
            }

            @Override
            public void onServerBack(String server) {
                told.add(server);
            }
        };
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", firstPlace.port()))
                .answerTimeout(Duration.ofSeconds(2))
                .build();
        try (FlomClient client = new FlomClient(settings, observer)) {
            client.acquire(REQUEST).release();
            if (isFrozen) {
                firstPlace.freeze();
            } else {
                firstPlace.end();
            }
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> client.acquire(REQUEST.notWaiting())).isInstanceOf(FlomException.class);
            }
            assertThat(told).hasSize(1);
            if (isFrozen) {
                firstPlace.thaw();
            } else {
                firstPlace.begin(second.address().getPort());
            }
            client.acquire(REQUEST).release();
            assertThat(told).hasSize(2).last().asString().endsWith(":" + firstPlace.port());
        }
    }

    @Test
    void stopsRetryingWhenClientCloses() throws Exception {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.first(1), new Close());
                FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", server.port())))) {
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(() -> server.connections() > 2);
            client.close();
            assertThatThrownBy(() -> get(waiter)).cause().hasMessage("the client is closed");
        }
    }

    @Test
    void retriesNodesThatAreTemporarilyNotReady() throws Exception {
        try (TestServer notReady = new TestServer()) {
            notReady.engine.close();
            firstPlace.end();
            secondPlace.end();
            firstPlace.begin(notReady.address().getPort());
            secondPlace.begin(notReady.address().getPort());
            try (FlomClient client = client()) {
                CompletableFuture<HeldLock> asked = acquire(client, REQUEST);
                await().atMost(LIMIT).until(() -> notReady.seen.size() > 3);
                secondPlace.end();
                secondPlace.begin(second.address().getPort());
                assertThat(get(asked).server()).endsWith(":" + secondPlace.port());
            }
        }
    }

    @Test
    void acquiresLockImmediatelyAfterServerRestart() throws Exception {
        try (FlomClient client =
                        new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", firstPlace.port())));
                TestServer next = new TestServer()) {
            for (int i = 0; i < 20; i++) {
                client.acquire(REQUEST).release();
                firstPlace.end();
                firstPlace.begin(next.address().getPort());
                // Use another name, because the release of the first lock may have been lost when the connection
                // closed.
                assertThat(client.tryAcquire(LockRequest.of("s").notWaiting()))
                        .isPresent()
                        .get()
                        .satisfies(HeldLock::release);
            }
        }
    }
}
