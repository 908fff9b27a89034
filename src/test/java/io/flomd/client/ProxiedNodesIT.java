package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.LoopbackNodes;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests three real nodes behind a round-robin proxy that closes connections after five idle seconds. */
@Tag("system")
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS) // starting three nodes is slow
class ProxiedNodesIT {
    private static final Duration SILENCE = Duration.ofSeconds(5);
    private static final Duration HEARTBEAT = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    /** Time within which a holder must learn that its server hangs. */
    private static final Duration TOLD_LIMIT = Duration.ofSeconds(30);

    private LoopbackNodes nodes;
    private Haproxy proxy;
    /** One user for each node. */
    private List<User> users;

    /** A client that holds its own lock, and waits for a second lock that another client holds. */
    private final class User implements AutoCloseable {
        final AtomicInteger connections = new AtomicInteger();
        final FlomClient client = new FlomClient(
                ClientSettings.builder(proxy.address()).heartbeat(HEARTBEAT).build(), new ClientObserver() {
                    @Override
                    public void onConnected(String server) {
                        connections.incrementAndGet();
                    }
                });
        final HeldLock own;
        final CompletableFuture<Void> awaited;

        User(int number) {
            own = client.acquireUninterruptibly(LockRequest.of("own" + number));
            awaited = CompletableFuture.runAsync(
                    () -> client.acquireUninterruptibly(LockRequest.of("busy")).release());
        }

        @Override
        public void close() {
            client.close();
        }
    }

    @BeforeAll
    void startNodes(@TempDir Path root) throws Exception {
        SystemRequirements.requirePrograms("haproxy");
        nodes = new LoopbackNodes(root);
        List<Integer> ports =
                IntStream.range(0, LoopbackNodes.COUNT).mapToObj(nodes::port).toList();
        proxy = new Haproxy(root, SILENCE, ports);
    }

    @AfterAll
    void stopNodes() {
        if (proxy != null) {
            proxy.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    @BeforeEach
    void awaitNodes() {
        users = new ArrayList<>();
        IntStream.range(0, LoopbackNodes.COUNT).forEach(nodes::awaitReady);
    }

    @AfterEach
    void disconnect() {
        users.forEach(User::close);
    }

    /** Acquires the contended lock at this node, starts the users that wait for it, and returns the holder. */
    private FlomClient holderAt(int node) {
        FlomClient holder = new FlomClient(ClientSettings.of(new ServerAddress.Tcp("127.0.0.1", nodes.port(node))));
        holder.acquireUninterruptibly(LockRequest.of("busy"));
        for (int i = 0; i < LoopbackNodes.COUNT; i++) {
            users.add(new User(i));
        }
        return holder;
    }

    private void requireThatAllWaitsEndWithTheLock() throws Exception {
        for (User user : users) {
            user.awaited.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    void keepsLocksAndWaitingRequestsBeyondProxyIdleTimeout() throws Exception {
        try (FlomClient holder = holderAt(0)) {
            await().during(LONG)
                    .atMost(LONG.multipliedBy(2))
                    .until(() -> users.stream().allMatch(user -> user.own.isHeld() && !user.awaited.isDone()));
            holder.close();
            requireThatAllWaitsEndWithTheLock();
        }
        assertThat(users).allMatch(user -> user.own.isHeld() && user.connections.get() == 1);
    }

    @Test
    void waitersFailOverWhenNodeFreezes() throws Exception {
        int frozen = 1;
        try (FlomClient holder = holderAt(0)) {
            long begun = System.nanoTime();
            nodes.freeze(frozen);
            try {
                await().atMost(TOLD_LIMIT).until(() -> users.stream().anyMatch(user -> !user.own.isHeld()));
                System.out.printf("told after %.1f s%n", (System.nanoTime() - begun) / 1e9);
                holder.close();
                requireThatAllWaitsEndWithTheLock();
                assertThat(users).filteredOn(user -> user.own.isHeld()).hasSize(LoopbackNodes.COUNT - 1);
            } finally {
                nodes.thaw(frozen);
                nodes.awaitReady(frozen);
            }
        }
    }
}
