package io.flomd.network;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Clients on every node that compete for one lock in a loop, and record their holds in a {@link LockHistory}. */
final class LockWorkers implements AutoCloseable {
    private static final Duration BUSY = Duration.ofNanos(500_000);

    private final LockHistory history;
    private final ClientThreads threads = new ClientThreads();
    private final Map<String, AtomicLong> lastGrants = new ConcurrentHashMap<>();

    private final long holdNanos;

    /** Starts clients that hold the lock so briefly that they use all available CPU. */
    LockWorkers(ClusterNodes nodes, int perNode, LockHistory history) {
        this(nodes, perNode, BUSY, history);
    }

    /** @param hold how long a client holds the lock each time */
    LockWorkers(ClusterNodes nodes, int perNode, Duration hold, LockHistory history) {
        this.history = history;
        holdNanos = hold.toNanos();
        for (String node : nodes.names()) {
            lastGrants.put(node, new AtomicLong());
            for (int i = 0; i < perNode; i++) {
                threads.start(node + "-" + i, () -> work(node, new ServerAddress.Unix(nodes.socket(node))));
            }
        }
    }

    /** Returns the {@link System#nanoTime()} at which a client of one of these nodes last got the lock. */
    long lastGrantNanos(List<String> nodes) {
        return nodes.stream()
                .mapToLong(node -> lastGrants.get(node).get())
                .max()
                .orElseThrow();
    }

    private void work(String node, ServerAddress address) {
        ClientSettings settings = ClientSettings.builder(address)
                .answerTimeout(Duration.ofSeconds(60))
                .tryTimeout(Duration.ofSeconds(60))
                .build();
        while (!threads.isEnded()) {
            try (FlomClient client = new FlomClient(settings)) {
                while (!threads.isEnded()) {
                    hold(node, client);
                }
            } catch (FlomException e) {
                // The node is down or has disconnected its clients. Retry after a pause.
                LockSupport.parkNanos(50_000_000);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void hold(String node, FlomClient client) throws InterruptedException {
        HeldLock lock = client.acquire(LockRequest.of("contended").waitingForever());
        long from = System.nanoTime();
        lastGrants.get(node).set(from);
        long[] lost = new long[1];
        lock.onLost(loss -> {
            synchronized (lost) {
                lost[0] = System.nanoTime();
            }
        });
        LockSupport.parkNanos(holdNanos);
        long to = System.nanoTime();
        synchronized (lost) {
            if (lost[0] != 0) {
                to = Math.min(to, lost[0]);
            }
        }
        history.add(new LockHistory.Hold(node, lock.token().orElseThrow(), from, to));
        lock.release();
    }

    @Override
    public void close() throws InterruptedException {
        threads.close();
    }
}
