package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.LoopbackNodes;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a thousand leased locks and their queues survive when single nodes, and then all nodes, are killed. Use
 * {@code -Dkills=100} for a long run.
 */
@Tag("system")
class LeasedLocksIT {
    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final int CLIENTS = 20;
    private static final int LOCKS = 50;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration LEASE = Duration.ofSeconds(60);

    private final Random random = new Random(34);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<FlomClient> clients = new ArrayList<>();
    private final List<HeldLock> locks = new ArrayList<>();
    private final List<String> losses = new CopyOnWriteArrayList<>();
    private final List<Long> backMillis = new ArrayList<>();
    private int fresh;

    @TempDir
    private Path root;

    private LoopbackNodes nodes;

    @BeforeEach
    void takeLocks() throws Exception {
        SystemRequirements.requirePrograms("setsid");
        nodes = new LoopbackNodes(root);
        for (int i = 0; i < CLIENTS; i++) {
            FlomClient client = client(i);
            clients.add(client);
            for (int j = 0; j < LOCKS; j++) {
                HeldLock lock = client.acquire(LockRequest.ofText("own" + i + "x" + j));
                lock.onLost(loss -> losses.add(lock.resource() + ": " + loss));
                locks.add(lock);
            }
        }
    }

    @AfterEach
    void stop() {
        clients.forEach(FlomClient::close);
        threads.shutdownNow();
        if (nodes != null) {
            nodes.close();
        }
    }

    private FlomClient client(int number) {
        return new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp(nodes.addresses(number % LoopbackNodes.COUNT), ServerAddress.DEFAULT_PORT))
                .lease(LEASE)
                .build());
    }

    /** Waits until each client has acquired and released a free lock, and records how long that took. */
    private void awaitAll() throws Exception {
        List<Future<Long>> answers = new ArrayList<>();
        for (FlomClient client : clients) {
            LockRequest request = LockRequest.ofText("fresh" + fresh++);
            answers.add(threads.submit(() -> {
                long begun = System.nanoTime();
                client.acquire(request).release();
                return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            }));
        }
        for (Future<Long> answer : answers) {
            backMillis.add(answer.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    private CompletableFuture<HeldLock> waiter(FlomClient client, LockRequest request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return client.acquire(request);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                threads);
    }

    private boolean areWaiting(int number) {
        return nodes.get(0, "/api/v1/info").contains("\"waiters\":" + number + "}");
    }

    @Test
    void preservesLocksAndQueueOrderWhenNodesAreKilled() throws Exception {
        LockRequest contended = LockRequest.ofText("own0x0");
        List<CompletableFuture<HeldLock>> line = new ArrayList<>();
        for (int i = 1; i < CLIENTS; i++) {
            line.add(waiter(clients.get(i), contended));
            int expected = i;
            await().atMost(LIMIT).until(() -> areWaiting(expected));
        }
        for (int i = 0; i < KILLS; i++) {
            int killed = random.nextInt(LoopbackNodes.COUNT);
            nodes.kill(killed);
            awaitAll();
            nodes.start(killed);
            nodes.awaitReady(killed);
        }
        List<Long> afterKills = new ArrayList<>(backMillis);
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            nodes.kill(node);
        }
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            nodes.start(node);
        }
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            nodes.awaitReady(node);
        }
        awaitAll();
        requireAllHeld();
        requireOrder(line);
        Collections.sort(afterKills);
        System.out.printf(
                "%d kills of a node and one of all: %d locks, %d lost; clients were back after %d ms (half of them), %d ms (99 %%) and at most %d ms%n",
                KILLS,
                locks.size(),
                losses.size(),
                afterKills.get(afterKills.size() / 2),
                afterKills.get(afterKills.size() * 99 / 100),
                afterKills.get(afterKills.size() - 1));
    }

    private void requireAllHeld() throws InterruptedException {
        assertThat(losses).isEmpty();
        assertThat(locks).allMatch(HeldLock::isHeld);
        try (FlomClient other =
                new FlomClient(ClientSettings.of(ServerAddress.tcp(nodes.addresses(0), ServerAddress.DEFAULT_PORT)))) {
            for (HeldLock lock : locks) {
                assertThat(other.tryAcquire(LockRequest.of(lock.resource()).notWaiting()))
                        .as(lock.resource().text())
                        .isEmpty();
            }
        }
    }

    private void requireOrder(List<CompletableFuture<HeldLock>> line) throws Exception {
        locks.get(0).release();
        for (int i = 0; i < line.size(); i++) {
            HeldLock next = line.get(i).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(line.subList(i + 1, line.size())).noneMatch(CompletableFuture::isDone);
            next.release();
        }
    }
}
