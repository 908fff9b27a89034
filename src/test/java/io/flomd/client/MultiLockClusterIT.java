package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.LoopbackNodes;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several callers request the same five locks in random orders while nodes are killed. Each caller must keep getting
 * all locks, and a failed call must leave none behind. {@code -Dkills=90 -Dpause=30} kills a node every 30 seconds for
 * 45 minutes.
 */
@Tag("system")
@Tag("release")
class MultiLockClusterIT {
    private static final int KILLS = Integer.getInteger("kills", 3);
    private static final Duration PAUSE = Duration.ofSeconds(Integer.getInteger("pause", 0));
    private static final int CALLERS = 4;
    private static final int LOCKS = 5;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path root;

    private final Random random = new Random(53);
    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private final AtomicInteger[] rounds = new AtomicInteger[CALLERS];
    private final AtomicReferenceArray<HeldLock> holders = new AtomicReferenceArray<>(LOCKS);
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean ended;
    private LoopbackNodes nodes;

    @BeforeEach
    void start() throws IOException {
        SystemRequirements.requirePrograms("ss");
        nodes = new LoopbackNodes(root);
    }

    @AfterEach
    void stop() {
        ended = true;
        if (nodes != null) {
            nodes.close();
        }
    }

    @Test
    void servesAllCallersWithoutLeakingLocksWhileNodesAreKilled() throws InterruptedException {
        List<Thread> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            int number = i;
            rounds[i] = new AtomicInteger();
            Thread caller = new Thread(() -> call(number), "caller " + i);
            callers.add(caller);
            caller.start();
        }
        awaitRounds();
        for (int i = 0; i < KILLS; i++) {
            LockSupport.parkNanos(PAUSE.toNanos());
            int killed = random.nextInt(LoopbackNodes.COUNT);
            nodes.kill(killed);
            awaitRounds();
            nodes.start(killed);
            nodes.awaitReady(killed);
        }
        ended = true;
        for (Thread caller : callers) {
            caller.join(LIMIT.toMillis());
            assertThat(caller.isAlive()).as(caller.getName()).isFalse();
        }
        System.out.printf("%d kills, rounds %s, %d failed calls%n", KILLS, List.of(rounds), failures.get());
        assertThat(faults).isEmpty();
        for (int node = 0; node < LoopbackNodes.COUNT; node++) {
            int asked = node;
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(nodes.get(asked, "/locks")).contains("\"resources\":[]"));
        }
    }

    /** Waits until each caller has acquired all locks once more. */
    private void awaitRounds() {
        int[] before = new int[CALLERS];
        for (int i = 0; i < CALLERS; i++) {
            before[i] = rounds[i].get();
        }
        for (int i = 0; i < CALLERS; i++) {
            int number = i;
            await("caller " + i).atMost(LIMIT).until(() -> rounds[number].get() > before[number]);
        }
    }

    /** Runs one caller. Callers with an even number use a lease, which survives the death of a node. */
    private void call(int number) {
        ServerAddress address =
                ServerAddress.tcp(nodes.addresses(number % LoopbackNodes.COUNT), ServerAddress.DEFAULT_PORT);
        ClientSettings.Builder settings = ClientSettings.builder(address);
        if (number % 2 == 0) {
            settings.lease(Duration.ofSeconds(30));
        }
        Random order = new Random(number);
        while (!ended) {
            try (FlomClient client = new FlomClient(settings.build())) {
                while (!ended) {
                    HeldLock lock = client.acquire(request(order));
                    check(lock);
                    lock.release();
                    rounds[number].incrementAndGet();
                }
            } catch (FlomException lost) {
                failures.incrementAndGet();
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private static LockRequest request(Random order) {
        List<LockRequest> parts = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            parts.add(LockRequest.of(i % 2 == 0 ? "part" + i : "/parts/" + i));
        }
        Collections.shuffle(parts, order);
        return parts.get(0).and(parts.subList(1, LOCKS).toArray(LockRequest[]::new));
    }

    /**
     * Checks mutual exclusion: records a fault if this caller and another one both believe that they hold the same
     * lock.
     */
    private void check(HeldLock lock) {
        for (int i = 0; i < LOCKS; i++) {
            HeldLock other = holders.getAndSet(i, lock);
            if (other != null && other.isHeld() && lock.isHeld()) {
                faults.add("lock " + i + " has two holders");
            }
        }
        LockSupport.parkNanos(1_000_000);
        for (int i = 0; i < LOCKS; i++) {
            holders.compareAndSet(i, lock, null);
        }
    }
}
