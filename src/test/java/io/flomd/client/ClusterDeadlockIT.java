package io.flomd.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.LoopbackNodes;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates deadlocks between the clients of three nodes. Exactly one client must be refused, so that the others proceed.
 */
@Tag("system")
@Tag("release")
class ClusterDeadlockIT {
    private static final int ROUNDS = 20;

    @TempDir
    private Path root;

    @Test
    void breaksCrossNodeDeadlockByRefusingOnlyOneClient() throws Exception {
        SystemRequirements.requirePrograms("setsid");
        try (LoopbackNodes nodes = new LoopbackNodes(root)) {
            List<Long> tookMillis = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                tookMillis.add(lockInACircle(nodes));
            }
            System.out.printf("%d deadlocks among clients of three nodes ended within %s ms%n", ROUNDS, tookMillis);
        }
    }

    /** Creates one deadlock, and returns the milliseconds from the refused request to its exception. */
    private static long lockInACircle(LoopbackNodes nodes) throws Exception {
        CyclicBarrier allHold = new CyclicBarrier(LoopbackNodes.COUNT);
        List<CompletableFuture<Long>> clients = new ArrayList<>();
        for (int i = 0; i < LoopbackNodes.COUNT; i++) {
            int number = i;
            clients.add(CompletableFuture.supplyAsync(() -> lockTwo(nodes, number, allHold), task -> {
                Thread thread = new Thread(task, "client-" + number);
                thread.setDaemon(true);
                thread.start();
            }));
        }
        List<Long> told = new ArrayList<>();
        for (CompletableFuture<Long> client : clients) {
            told.add(client.get(1, TimeUnit.MINUTES));
        }
        assertThat(told).filteredOn(millis -> millis >= 0).hasSize(1);
        return told.stream().mapToLong(Long::longValue).max().orElseThrow();
    }

    /**
     * Locks two names. Returns the milliseconds until the client was told of a deadlock, or -1 if it got both locks.
     */
    private static long lockTwo(LoopbackNodes nodes, int number, CyclicBarrier allHold) {
        ServerAddress address = ServerAddress.tcp(nodes.addresses(number), ServerAddress.DEFAULT_PORT);
        try (FlomClient client = new FlomClient(ClientSettings.of(address))) {
            Lock own = client.lock("circle" + number);
            Lock next = client.lock("circle" + (number + 1) % LoopbackNodes.COUNT);
            own.lock();
            try {
                allHold.await(1, TimeUnit.MINUTES);
                long begun = System.nanoTime();
                try {
                    next.lock();
                } catch (DeadlockException e) {
                    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
                }
                next.unlock();
                return -1;
            } finally {
                own.unlock();
            }
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
