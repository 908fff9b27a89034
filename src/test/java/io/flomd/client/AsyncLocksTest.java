package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link FlomClient#acquireAsync}, with and without a lease. */
@MostlyWaits
class AsyncLocksTest extends ClientFixture {
    private static final LockRequest REQUEST = LockRequest.of("r");

    private final FlomClient other = client(false);

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allWaitersGetTheLockInTurn(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            HeldLock busy = other.acquire(REQUEST);
            List<CompletableFuture<HeldLock>> all = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                all.add(client.acquireAsync(REQUEST));
            }
            await().atMost(LIMIT).until(() -> waiters() == 20);
            assertThat(all).noneMatch(CompletableFuture::isDone);
            // Without a lease each request has its own thread, so the queue order is unpredictable.
            List<CompletableFuture<Void>> released =
                    all.stream().map(one -> one.thenAccept(HeldLock::release)).toList();
            busy.release();
            for (CompletableFuture<Void> one : released) {
                get(one);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedFutureExplainsWhyLockWasRefused(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            HeldLock busy = other.acquire(REQUEST);
            for (LockRequest refused : List.of(
                    REQUEST.notWaiting(),
                    REQUEST.waitingAtMost(Duration.ofMillis(300)),
                    LockRequest.of("n[2]").withQuantity(3))) {
                assertThatThrownBy(() -> get(client.acquireAsync(refused)))
                        .cause()
                        .isInstanceOf(LockNotAcquiredException.class);
            }
            assertThatThrownBy(() -> client.acquireAsync(REQUEST.ownedByThread()))
                    .isInstanceOf(IllegalArgumentException.class);
            await().atMost(LIMIT).until(() -> waiters() == 0);
            busy.release();
            get(client.acquireAsync(REQUEST)).release();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withdrawsRequestWhenFutureIsCancelledOrTimesOut(boolean hasLease) throws Exception {
        try (FlomClient client = client(hasLease)) {
            HeldLock busy = other.acquire(REQUEST);
            CompletableFuture<HeldLock> cancelled = client.acquireAsync(REQUEST);
            CompletableFuture<HeldLock> failed = client.acquireAsync(REQUEST);
            CompletableFuture<HeldLock> late = client.acquireAsync(REQUEST).orTimeout(2, TimeUnit.SECONDS);
            await().atMost(LIMIT).until(() -> waiters() == 3);
            cancelled.cancel(false);
            failed.completeExceptionally(new IllegalStateException());
            await().atMost(LIMIT).until(() -> waiters() == 0);
            // The future completes only after it has withdrawn its request.
            assertThat(late).failsWithin(LIMIT).withThrowableOfType(ExecutionException.class);
            busy.release();
            other.acquire(REQUEST).release();
        }
    }

    @Test
    void resendsPendingRequestAfterServerRestart() throws Exception {
        try (ServerPlace place = new ServerPlace(server.address().getPort());
                FlomClient client =
                        new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", place.port()))
                                .lease(Duration.ofSeconds(30))
                                .build());
                TestServer next = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100))) {
            other.acquire(REQUEST);
            CompletableFuture<HeldLock> waiter = client.acquireAsync(REQUEST);
            await().atMost(LIMIT).until(() -> waiters() == 1);
            place.end();
            place.begin(next.address().getPort());
            assertThat(get(waiter).isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failsWaitingFuturesWhenClientCloses(boolean hasLease) throws Exception {
        FlomClient client = client(hasLease);
        other.acquire(REQUEST);
        CompletableFuture<HeldLock> waiter = client.acquireAsync(REQUEST);
        await().atMost(LIMIT).until(() -> waiters() == 1);
        client.close();
        assertThatThrownBy(() -> get(waiter)).hasRootCauseMessage("the client is closed");
    }
}
