package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.client.LockNotAcquiredException.Reason;
import io.flomd.client.lease.LeaseDriver;
import io.flomd.client.lease.LeaseLockHandle;
import io.flomd.server.TestServer;
import io.flomd.table.model.LeaseCommand;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.ServerPlace;
import io.flomd.testing.SystemRequirements;
import io.flomd.wire.ReturnCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that the locks of a lease survive the failure of their server, and expire if the lease is not renewed. */
@MostlyWaits
class ClientLeaseTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration LEASE = Duration.ofSeconds(30);
    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);
    /** A time above the server's {@code flom.lease.max-hold}. */
    private static final Duration TOO_LONG = Duration.ofDays(400);

    private static final LockLimits LEASES = LockLimits.INITIAL.with(TableLimit.LEASES, 100);
    private static final LockRequest REQUEST = LockRequest.of("r");

    /** Two nodes that share one lock table. */
    private final TestServer first = new TestServer(LEASES);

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

    private FlomClient client(Duration lease) {
        return new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1:" + firstPlace.port() + ",127.0.0.1", secondPlace.port()))
                .lease(lease)
                .nodeTimeout(Duration.ofSeconds(1))
                .build());
    }

    private FlomClient clientOfOneServer() {
        return new FlomClient(clientOfOneServerSettings());
    }

    private ClientSettings clientOfOneServerSettings() {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", firstPlace.port()))
                // Use a long lease, so that a periodic renewal cannot mask a missing reaction of the client.
                .lease(Duration.ofMinutes(10))
                .build();
    }

    private FlomClient other() {
        return new FlomClient(ClientSettings.of(
                new ServerAddress.Tcp("127.0.0.1", second.address().getPort())));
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

    private int waiters() {
        return first.view().resources().stream()
                .mapToInt(resource -> resource.waiters().size())
                .sum();
    }

    private static List<LockLoss> losses(HeldLock lock) {
        List<LockLoss> losses = new CopyOnWriteArrayList<>();
        lock.onLost(losses::add);
        return losses;
    }

    private static boolean isFree(FlomClient client) throws InterruptedException {
        Optional<HeldLock> lock = client.tryAcquire(REQUEST.notWaiting());
        lock.ifPresent(HeldLock::release);
        return lock.isPresent();
    }

    @Test
    void releaseThrowsLockLostExceptionWhenLeaseHasExpired() throws Exception {
        try (FlomClient client = client(SHORT_LEASE)) {
            HeldLock lock = client.acquire(REQUEST);
            LeaseDriver driver = ((LeaseLockHandle) lock.handle).driver;
            // Waiting inside a query blocks all threads of the lease, as if the process were suspended.
            driver.read(() -> {
                await().pollInSameThread()
                        .until(() -> driver.session.left(System.nanoTime()).isNegative());
                return assertThatThrownBy(lock::release).isInstanceOf(LockLostException.class);
            });
        }
    }

    @Test
    void lockSurvivesFailureOfNodeThatGrantedIt() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            String server = lock.server();
            List<LockLoss> losses = losses(lock);
            (server.endsWith(":" + firstPlace.port()) ? firstPlace : secondPlace).end();
            await().atMost(LIMIT).until(() -> !lock.server().equals(server));
            assertThat(isFree(other)).isFalse();
            assertThat(lock.isHeld()).isTrue();
            lock.release();
            await().atMost(LIMIT).until(() -> isFree(other));
            assertThat(losses).isEmpty();
        }
    }

    @Test
    void sendsConcurrentRequestsInSequenceNumberOrder() throws Exception {
        int threads = 32;
        // Use one server. On a busy machine, a failover would resend some requests and disturb the order.
        try (FlomClient client = clientOfOneServer()) {
            ExecutorService pool = Executors.newFixedThreadPool(threads);
            List<CompletableFuture<Void>> all = IntStream.range(0, threads)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> lockOften(client, "own" + i), pool))
                    .toList();
            for (CompletableFuture<Void> one : all) {
                one.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            pool.shutdown();
            assertThat(first.applied)
                    .filteredOn(LeaseCommand.Acquire.class::isInstance)
                    .extracting(command -> ((LeaseCommand.Acquire) command).number())
                    .isSorted();
        }
    }

    private static void lockOften(FlomClient client, String name) {
        for (int i = 0; i < 100; i++) {
            client.acquireUninterruptibly(LockRequest.of(name)).release();
        }
    }

    @Test
    void waiterKeepsQueuePositionAfterFailover() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock held = other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 1);
            CompletableFuture<HeldLock> later = acquire(other, REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 2);
            firstPlace.end();
            held.release();
            HeldLock got = waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(later).isNotDone();
            got.release();
            later.get(LIMIT.toSeconds(), TimeUnit.SECONDS).release();
        }
    }

    @Test
    void failsOverWhenNodeIsFrozen() throws Exception {
        try (FlomClient client = client(Duration.ofSeconds(6))) {
            HeldLock lock = client.acquire(REQUEST);
            firstPlace.freeze();
            HeldLock next = client.acquire(LockRequest.of("s"));
            assertThat(next.server()).endsWith(":" + secondPlace.port());
            assertThat(lock.isHeld()).isTrue();
            firstPlace.thaw();
        }
    }

    /** A frozen server reads nothing, so the socket buffer fills up and a sending thread blocks. */
    @Test
    void failsOverFromFrozenNodeWhileSendBufferIsFull() throws Exception {
        try (FlomClient client = new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1:" + firstPlace.port() + ",127.0.0.1", secondPlace.port()))
                .lease(LEASE)
                .build())) {
            HeldLock lock = client.acquire(REQUEST);
            firstPlace.freeze();
            String path = "/" + "p".repeat(2_000) + "/";
            CompletableFuture<Void> requests = CompletableFuture.runAsync(() -> {
                for (int i = 0; lock.server().endsWith(":" + firstPlace.port()) && lock.loss() == null; i++) {
                    client.acquireAsync(LockRequest.of(path + i));
                }
            });
            requests.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(lock.loss()).isNull();
            assertThat(lock.isHeld()).isTrue();
            firstPlace.thaw();
        }
    }

    @Test
    void acquiresLockEvenIfClientObserverThrows() throws Exception {
        AtomicInteger failures = new AtomicInteger();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onSent(String message) {
                if (isForR(message) && failures.getAndIncrement() == 0) {
                    throw new IllegalStateException("an observer that fails");
                }
            }
        };
        try (FlomClient client = new FlomClient(clientOfOneServerSettings(), observer);
                FlomClient other = other()) {
            // After this first lock the lease is connected, so the next request is sent by the calling thread.
            client.acquire(LockRequest.of("s"));
            client.acquire(REQUEST).release();
            await().atMost(LIMIT).until(() -> isFree(other));
        }
    }

    @Test
    void requestTimesOutOnScheduleEvenIfLeaseExpiresMeanwhile() throws Exception {
        Duration limit = Duration.ofSeconds(5);
        try (FlomClient client =
                new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", firstPlace.port()))
                        .lease(limit)
                        .answerTimeout(limit)
                        .build())) {
            client.acquire(LockRequest.of("s"));
            firstPlace.freeze();
            long beginNanos = System.nanoTime();
            assertThatThrownBy(() -> client.tryAcquire(REQUEST.notWaiting())).isInstanceOf(FlomException.class);
            // The lease is lost after 4 seconds. If the client restarted the 5-second timeout at that point, the call
            // would take 9 seconds.
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos)).isLessThan(Duration.ofSeconds(8));
        }
    }

    @Test
    void reportsLostLockBeforeAnotherClientAcquiresIt() throws Exception {
        try (FlomClient client = client(SHORT_LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(other, REQUEST);
            CompletableFuture<Boolean> wasFree = new CompletableFuture<>();
            lock.onLost(loss -> wasFree.complete(waiter.isDone()));
            firstPlace.freeze();
            secondPlace.freeze();
            assertThat(wasFree.get(LIMIT.toSeconds(), TimeUnit.SECONDS)).isFalse();
            assertThat(lock.loss()).isNotNull().extracting(LockLoss::kind).isEqualTo(LockLoss.Kind.CONNECTION_BROKEN);
            waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS).release();
            assertThatThrownBy(lock::release).isInstanceOf(LockLostException.class);
            firstPlace.thaw();
            secondPlace.thaw();
        }
    }

    /**
     * The test synchronizes on the first lock object, to check that this does not delay reporting the loss of the
     * second lock.
     */
    @Test
    void immediatelyReportsWhyLockWasLost() throws Exception {
        try (FlomClient client = client(SHORT_LEASE)) {
            HeldLock first = client.acquire(REQUEST);
            HeldLock second = client.acquire(LockRequest.of("s"));
            synchronized (first) {
                firstPlace.freeze();
                secondPlace.freeze();
                await().pollInSameThread().atMost(LIMIT).until(() -> !second.isHeld());
                assertThat(second.loss()).extracting(LockLoss::kind).isEqualTo(LockLoss.Kind.CONNECTION_BROKEN);
            }
            firstPlace.thaw();
            secondPlace.thaw();
        }
    }

    @Test
    void endsLostLeaseOnServerOnceItsLocksAreReleased() throws Exception {
        try (FlomClient client = client(SHORT_LEASE)) {
            HeldLock lock = client.acquire(REQUEST);
            firstPlace.freeze();
            secondPlace.freeze();
            await().atMost(LIMIT).until(() -> lock.timeToStop().equals(Optional.of(Duration.ZERO)));
            assertThat(first.applied).noneMatch(LeaseCommand.End.class::isInstance);
            assertThatThrownBy(lock::release).isInstanceOf(LockLostException.class);
            firstPlace.thaw();
            secondPlace.thaw();
            client.acquire(REQUEST).release();
            assertThat(first.applied).anyMatch(LeaseCommand.End.class::isInstance);
        }
    }

    @Test
    void doesNotEndLostLeaseWhileItsHoldersMayStillBeStopping() throws Exception {
        try (FlomClient client = client(Duration.ofSeconds(5))) {
            HeldLock lost = client.acquire(REQUEST);
            CompletableFuture<LockLoss> loss = new CompletableFuture<>();
            lost.onLost(loss::complete);
            firstPlace.freeze();
            secondPlace.freeze();
            loss.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            firstPlace.thaw();
            secondPlace.thaw();
            client.acquire(REQUEST);
            assertThat(lost.timeToStop()).contains(Duration.ZERO);
        }
    }

    @Test
    void losesLocksWhenStandaloneServerRestarts() throws Exception {
        try (FlomClient client = clientOfOneServer();
                FlomClient other = other();
                TestServer next = new TestServer(LEASES)) {
            HeldLock lock = client.acquire(LockRequest.of("s"));
            other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 1);
            List<LockLoss> losses = losses(lock);
            firstPlace.end();
            firstPlace.begin(next.address().getPort());
            assertThat(waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS).isHeld()).isTrue();
            assertThat(losses).singleElement().extracting(LockLoss::kind).isEqualTo(LockLoss.Kind.CLOSED_BY_SERVER);
        }
    }

    @Test
    void retriesWaitingRequestWithBackoffWhileServerIsDraining() throws Exception {
        try (FlomClient client = clientOfOneServer();
                FlomClient other = other();
                TestServer next = new TestServer(LEASES)) {
            HeldLock lock = client.acquire(LockRequest.of("s"));
            other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = acquire(client, REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 1);
            first.shutDown(false);
            first.engine.drainLeases();
            assertThatThrownBy(() -> client.acquire(LockRequest.of("t").notWaiting()))
                    .isInstanceOf(ServerUnavailableException.class)
                    .hasMessageContaining("is shutting down");
            assertThat(lock.isHeld()).isTrue();
            firstPlace.begin(next.address().getPort());
            lock.release();
            assertThat(waiter.get(LIMIT.toSeconds(), TimeUnit.SECONDS).isHeld()).isTrue();
            assertThat(first.applied)
                    .filteredOn(LeaseCommand.Acquire.class::isInstance)
                    .hasSizeLessThan(100);
        }
    }

    /**
     * If the client resent a withdrawn request, a server might grant it. The unused lock would then stay held for its
     * keep time.
     */
    @Test
    void doesNotResendCancelledRequest() throws Exception {
        List<String> sent = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onSent(String message) {
                sent.add(message);
            }
        };
        try (FlomClient client = new FlomClient(clientOfOneServerSettings(), observer);
                FlomClient other = other()) {
            client.acquire(LockRequest.of("t"));
            HeldLock marker = client.acquire(LockRequest.of("u"));
            other.acquire(REQUEST);
            other.acquire(LockRequest.of("s"));
            client.acquireAsync(REQUEST);
            CompletableFuture<HeldLock> next = client.acquireAsync(LockRequest.of("s"));
            await().atMost(LIMIT).until(() -> waiters() == 2);
            first.shutDown(false);
            first.engine.drainLeases();
            await().atMost(LIMIT)
                    .until(() -> sent.stream().filter(ClientLeaseTest::isForR).count() > 2);
            next.cancel(false);
            // An attempt may be under way. Messages keep their order, so this release follows it and its withdrawal.
            marker.release();
            int before = sent.size();
            await().atMost(LIMIT)
                    .until(() -> sent.stream()
                                    .skip(before)
                                    .filter(ClientLeaseTest::isForR)
                                    .count()
                            > 1);
            assertThat(sent.stream().skip(before)).noneMatch(message -> message.contains("name=\"cw==\""));
        }
    }

    private static boolean isForR(String message) {
        return message.contains("name=\"cg==\"");
    }

    /** Both servers are down when close() is called. One comes back only when close() notifies the loss listener. */
    @Test
    void reconnectsToReleaseLocksWhenClientCloses() throws Exception {
        FlomClient client = new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1:" + firstPlace.port() + ",127.0.0.1", secondPlace.port()))
                .lease(LEASE)
                .closeTimeout(LIMIT)
                .build());
        HeldLock lock = client.acquire(REQUEST);
        lock.onLost(loss -> secondPlace.begin(second.address().getPort()));
        firstPlace.end();
        secondPlace.end();
        client.close();
        try (FlomClient other = other()) {
            assertThat(isFree(other)).isTrue();
        }
    }

    @Test
    void backsOffWhenServerDisconnectsDuringLeaseExtension() throws Exception {
        AtomicInteger changes = new AtomicInteger();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onSent(String message) {
                // The client sends the long TTL twice, the first time only to check that the server accepts it.
                // Disconnect when it is sent the second time.
                if (message.contains("ttl=\"600000\"") && changes.incrementAndGet() == 2) {
                    firstPlace.end();
                }
            }
        };
        ClientSettings settings = ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", firstPlace.port()))
                .lease(LEASE)
                .answerTimeout(Duration.ofSeconds(1))
                .build();
        FlomClient client = new FlomClient(settings, observer);
        client.acquire(REQUEST);
        client.leave(Duration.ofMinutes(10));
        assertThat(firstPlace.visits()).isLessThan(50);
    }

    @Test
    void lockExpiresAfterHoldTimeUnlessExtended() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST.holdFor(Duration.ofMillis(1000)));
            HeldLock extended = client.acquire(LockRequest.of("s").holdFor(Duration.ofMillis(1000)));
            extended.extend(LEASE);
            List<LockLoss> losses = losses(lock);
            other.acquire(REQUEST).release();
            await().atMost(LIMIT).until(() -> !losses.isEmpty());
            assertThat(losses).singleElement().extracting(LockLoss::kind).isEqualTo(LockLoss.Kind.CLOSED_BY_SERVER);
            assertThat(extended.isHeld()).isTrue();
            extended.release();
            assertThatThrownBy(() -> client.acquire(LockRequest.of("t")).extend(LEASE))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("'t' has no hold time to extend");
        }
    }

    @Test
    void resendsRequestToExtendLockAfterFailover() throws Exception {
        try (FlomClient client = client(LEASE)) {
            HeldLock lock = client.acquire(REQUEST.holdFor(Duration.ofMillis(8000)));
            firstPlace.freeze();
            lock.extend(LEASE);
            firstPlace.end();
            await().atMost(LIMIT).until(() -> lock.server().endsWith(":" + secondPlace.port()));
            // Wait 8.5 seconds, after which the lock would have expired without the extension.
            client.acquire(LockRequest.of("s").keepFor(Duration.ofMillis(8500))).release();
            client.acquire(LockRequest.of("s")).release();
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void keepsLockUnavailableForKeepTimeAfterRelease() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            client.acquire(REQUEST.keepFor(Duration.ofSeconds(5))).release();
            assertThat(isFree(other)).isFalse();
            assertThat(isFree(client)).isFalse();
            other.acquire(REQUEST).release();
            assertThatThrownBy(() -> client.acquire(LockRequest.of("a.b").keepFor(LEASE)))
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining("keep=30000 is not allowed");
            assertThatThrownBy(() -> other.acquire(REQUEST.keepFor(LEASE)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("requires a client with a lease");
        }
    }

    @Test
    void holderCanSetKeepTimeBeforeRelease() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            lock.keepFor(Duration.ofSeconds(5));
            lock.release();
            assertThat(isFree(other)).isFalse();
            other.acquire(REQUEST).release();
            assertThatThrownBy(() -> lock.keepFor(LEASE))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("was released");
            HeldLock unkept = other.acquire(REQUEST);
            assertThatThrownBy(() -> unkept.keepFor(LEASE))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("requires a client with a lease");
            assertThatThrownBy(() -> unkept.keepFor(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void keepsLockForKeepTimeEvenIfMaximumHoldTimeIsShorter() throws Exception {
        try (FlomClient client = client(LEASE)) {
            HeldLock lock = client.acquire(REQUEST.holdFor(Duration.ofMillis(1500)));
            lock.extend(Duration.ofMillis(2000));
            lock.keepFor(LEASE);
            // Wait until both the original and the extended hold time have passed.
            client.acquire(LockRequest.of("s").keepFor(Duration.ofMillis(2500))).release();
            client.acquire(LockRequest.of("s")).release();
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void keepsLockWhenServerRejectsKeepTimeAsTooLong() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            List<LockLoss> losses = losses(lock);
            lock.keepFor(TOO_LONG);
            // Answers come in order, so the refusal has arrived when this lock is granted.
            client.acquire(LockRequest.of("s")).release();
            assertThat(lock.isHeld()).isTrue();
            assertThat(isFree(other)).isFalse();
            assertThatThrownBy(lock::release)
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining("is not allowed; expected 0 to 604800000 ms");
            await().atMost(LIMIT).until(() -> isFree(other));
            assertThat(losses).isEmpty();
        }
    }

    @Test
    void releasesLockEvenIfServerRejectsKeepTimeAsTooLong() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            firstPlace.freeze();
            lock.keepFor(TOO_LONG);
            firstPlace.end();
            assertThatThrownBy(lock::release).hasMessageContaining("flom.lease.max-hold");
            await().atMost(LIMIT).until(() -> isFree(other));
        }
    }

    @Test
    void acceptsHugeTimeoutButRefusesHugeHoldTime() throws Exception {
        try (FlomClient client = client(LEASE)) {
            for (Duration limit : List.of(TOO_LONG, Duration.ofSeconds(Long.MAX_VALUE))) {
                client.acquire(REQUEST.waitingAtMost(limit)).release();
                assertThatThrownBy(() -> client.acquire(REQUEST.holdFor(limit)))
                        .isInstanceOf(FlomException.class)
                        .hasMessageContaining("expected 0 to 604800000 ms");
            }
        }
    }

    /**
     * The client sends the keep time to the first node, which never confirms it. The client must send it again to the
     * second node.
     */
    @Test
    void honorsKeepTimeWhenNodeFailsDuringRelease() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            firstPlace.freeze();
            lock.keepFor(LEASE);
            lock.release();
            firstPlace.end();
            await().atMost(LIMIT)
                    .until(() -> first.view().resources().stream()
                            .anyMatch(resource -> resource.holders().stream()
                                    .anyMatch(holder -> holder.session().isKept())));
            assertThat(isFree(other)).isFalse();
        }
    }

    @Test
    void reportsRemainingLeaseTime() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            assertThat(client.leaseLeft()).isEmpty();
            client.acquire(REQUEST).release();
            assertThat(client.leaseLeft().orElseThrow())
                    .isPositive()
                    .isLessThanOrEqualTo(LEASE.multipliedBy(4).dividedBy(5));
            other.acquire(REQUEST).release();
            assertThat(other.leaseLeft()).isEmpty();
        }
    }

    @Test
    void anotherClientCanUseLeaseKeyToReleaseLock() throws Exception {
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock lock = client.acquire(REQUEST);
            List<LockLoss> losses = losses(lock);
            String key = client.leave(Duration.ofMinutes(5));
            assertThat(isFree(other)).isFalse();
            assertThat(losses).isEmpty();
            assertThat(other.release(key)).isTrue();
            assertThat(isFree(other)).isTrue();
            assertThat(other.release(key)).isFalse();
            assertThatThrownBy(() -> other.release("key"))
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining("the key is not valid");
        }
    }

    @Test
    void releasesLocksImmediatelyWhenClientCloses() throws Exception {
        FlomClient client = client(LEASE);
        client.connect();
        HeldLock lock = client.acquire(REQUEST);
        List<LockLoss> losses = losses(lock);
        client.close();
        try (FlomClient other = other()) {
            assertThat(isFree(other)).isTrue();
        }
        assertThat(losses).singleElement().extracting(LockLoss::kind).isEqualTo(LockLoss.Kind.CLOSED_BY_CLIENT);
        assertThatThrownBy(() -> client.acquire(REQUEST)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void removesRequestFromQueueAfterTimeout() throws Exception {
        SystemRequirements.requireProc();
        try (FlomClient client = client(LEASE);
                FlomClient other = other()) {
            HeldLock held = other.acquire(REQUEST);
            assertThatThrownBy(() -> client.acquire(REQUEST.notWaiting()))
                    .isInstanceOfSatisfying(LockNotAcquiredException.class, e -> {
                        assertThat(e.reason()).isEqualTo(Reason.BUSY);
                        assertThat(e.holder()).contains("@");
                    });
            assertThatThrownBy(() -> client.acquire(REQUEST.waitingAtMost(Duration.ofMillis(50))))
                    .isInstanceOfSatisfying(
                            LockNotAcquiredException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.TIMEOUT));
            await().atMost(LIMIT).until(() -> waiters() == 0);
            held.release();
            client.acquire(REQUEST).release();
        }
    }

    @Test
    void failsWhenServerDoesNotSupportLeases() throws Exception {
        try (ScriptedServer old = new ScriptedServer(
                        ScriptedServer.first(ReturnCode.INVALID_RESOURCE_NAME.code()), new ScriptedServer.Close());
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", old.port()))
                                .lease(LEASE)
                                .build())) {
            assertThatThrownBy(client::connect).hasMessageContaining("does not support leases");
            assertThatThrownBy(() -> client.acquire(REQUEST))
                    .isInstanceOf(FlomException.class)
                    .hasMessageContaining("does not support leases");
            assertThat(old.received()).allSatisfy(message -> assertThat(message).doesNotContain("request="));
        }
    }
}
