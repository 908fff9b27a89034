package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestServer;
import io.flomd.testing.ServerPlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs many clients against three in-process nodes that stop, restart and freeze. Every request must be granted or time
 * out, and nothing may leak.
 */
@Tag("slow")
class FailoverStressTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int CLIENTS = 64;
    private static final int NAMES = 32;
    private static final int ENDS = Integer.getInteger("ends", 8);
    private static final long SEED = 31;

    private final TestServer first = new TestServer();
    private final List<TestServer> nodes =
            List.of(first, new TestServer(engine -> first.engine), new TestServer(engine -> first.engine));
    private final List<ServerPlace> places = nodes.stream()
            .map(node -> new ServerPlace(node.address().getPort()))
            .toList();

    private final AtomicInteger granted = new AtomicInteger();
    private final AtomicInteger late = new AtomicInteger();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final List<Object> left = new CopyOnWriteArrayList<>();
    private volatile boolean isOver;

    @AfterEach
    void stop() {
        places.forEach(ServerPlace::close);
        for (int i = nodes.size() - 1; i >= 0; i--) {
            nodes.get(i).close();
        }
    }

    @Test
    void everyRequestIsGrantedOrTimesOutWhileNodesFail() {
        // The clients' threads inherit this thread group, so any thread that remains in the group at the end has
        // leaked.
        ThreadGroup group = new ThreadGroup("restless");
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            Random random = new Random(SEED + i);
            Thread thread = new Thread(group, () -> use(random));
            thread.start();
            threads.add(thread);
        }
        Random random = new Random(SEED);
        awaitGrants(CLIENTS);
        for (int i = 0; i < ENDS; i++) {
            int ended = random.nextInt(places.size());
            int frozen = (ended + 1) % places.size();
            places.get(ended).end();
            if (i % 4 == 0) {
                places.get(frozen).freeze();
            }
            awaitGrants(CLIENTS);
            places.get(frozen).thaw();
            places.get(ended).begin(nodes.get(ended).address().getPort());
            awaitGrants(CLIENTS);
        }
        isOver = true;
        await().atMost(PATIENCE).until(() -> threads.stream().noneMatch(Thread::isAlive));
        assertThat(failures).isEmpty();
        assertThat(left).isEmpty();
        assertThat(granted.get()).isGreaterThan(late.get());
        await().atMost(PATIENCE).until(() -> group.activeCount() == 0);
        await().atMost(PATIENCE).until(() -> first.engine.counts().sessions() == 0);
        assertThat(first.view().resources())
                .allMatch(resource ->
                        resource.holders().isEmpty() && resource.waiters().isEmpty());
    }

    private void awaitGrants(int number) {
        int before = granted.get();
        await().atMost(PATIENCE).until(() -> granted.get() >= before + number || !failures.isEmpty());
    }

    private void use(Random random) {
        ServerAddress address = new ServerAddress.Cluster(places.stream()
                .map(place -> new ServerAddress.Tcp("127.0.0.1", place.port()))
                .toList());
        FlomClient client = new FlomClient(ClientSettings.builder(address)
                .nodeTimeout(Duration.ofMillis(500))
                .build());
        try (client) {
            while (!isOver) {
                lockOnce(client, LockRequest.of("r" + random.nextInt(NAMES)).waitingAtMost(Duration.ofSeconds(5)));
            }
            int connections = client.retainedCount();
            if (connections > client.settings().maxIdleConnections()) {
                left.add(connections);
            }
        } catch (Throwable e) {
            failures.add(e);
        }
        if (client.retainedCount() != 0) {
            left.add(client.retainedCount());
        }
    }

    private void lockOnce(FlomClient client, LockRequest request) throws InterruptedException {
        long startNanos = System.nanoTime();
        Optional<HeldLock> lock = Optional.empty();
        try {
            lock = client.tryAcquire(request);
        } catch (FlomException e) {
            // A wait in which no node has answered ends with an exception, but never before its time.
            assertThat(FailureKind.of(e).isOutage()).as("%s", e).isTrue();
            assertThat((System.nanoTime() - startNanos) / 1_000_000).isGreaterThanOrEqualTo(request.waitLimitMillis());
        }
        if (lock.isEmpty()) {
            late.incrementAndGet();
            return;
        }
        granted.incrementAndGet();
        try {
            lock.get().release();
        } catch (FlomException lost) {
            // The node has stopped meanwhile. The client must notice that the lock is lost.
            await().atMost(PATIENCE).until(lock.get()::isHeld, isHeld -> !isHeld);
        }
    }
}
