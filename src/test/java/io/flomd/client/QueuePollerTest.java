package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import io.flomd.testing.MostlyWaits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the observer of a waiting request is told who holds the lock and where the request is in the queue. */
@MostlyWaits
class QueuePollerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final LockRequest REQUEST = LockRequest.ofText("a");

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final ClientObserver observer = new ClientObserver() {
        @Override
        public boolean seesWaits() {
            return true;
        }

        @Override
        public void onWaiting(LockRequest request, @Nullable String holder, int position) {
            seen.add(request.resource() + " " + holder + " " + position);
        }
    };

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tellsWaiterWhenLockHolderAndQueuePositionChange(boolean hasLease) throws Exception {
        try (TestServer server = new TestServer(LockLimits.INITIAL.with(TableLimit.LEASES, 100));
                FlomClient first = client(server, "first", false, ClientObserver.NONE);
                FlomClient second = client(server, "second", false, ClientObserver.NONE);
                FlomClient third = client(server, "third", hasLease, observer)) {
            HeldLock lock = first.acquire(REQUEST);
            CompletableFuture<HeldLock> next = second.acquireAsync(REQUEST);
            await().atMost(LIMIT).until(() -> waiters(server) == 1);
            CompletableFuture<Void> last = CompletableFuture.runAsync(
                    () -> third.acquireUninterruptibly(REQUEST).release());
            await().atMost(LIMIT).until(() -> seen.size() == 1);
            lock.release();
            await().atMost(LIMIT).until(() -> seen.size() == 2);
            next.get(60, TimeUnit.SECONDS).release();
            last.get(60, TimeUnit.SECONDS);
            assertThat(seen).hasSize(2);
            assertThat(seen.get(0)).startsWith("a ").contains("first").endsWith(" 2");
            assertThat(seen.get(1)).startsWith("a ").contains("second").endsWith(" 1");
        }
    }

    private static long waiters(TestServer server) {
        return server.view().resources().stream()
                .mapToLong(resource -> resource.waiters().size())
                .sum();
    }

    private static FlomClient client(TestServer server, String program, boolean hasLease, ClientObserver observer) {
        return new FlomClient(
                ClientSettings.builder(new ServerAddress.Tcp(
                                "127.0.0.1", server.address().getPort()))
                        .program(program)
                        .lease(hasLease ? Duration.ofSeconds(30) : null)
                        .build(),
                observer);
    }
}
