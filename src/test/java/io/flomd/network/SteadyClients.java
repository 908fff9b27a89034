package io.flomd.network;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that each stay connected to one node. One client per node holds a lock permanently. The others acquire and
 * release uncontended locks in a loop, so any wait is caused by the cluster.
 */
final class SteadyClients implements AutoCloseable {
    /** The suffix of the permanently held locks. Their names start with the node's name. */
    static final String KEPT = "own0";

    private final Map<String, List<Client>> clients = new TreeMap<>();
    private final ClientThreads threads = new ClientThreads();
    private final long holdNanos;

    /** @param hold how long a client holds its lock before it releases and requests it again */
    SteadyClients(ClusterNodes nodes, int perNode, Duration hold) {
        holdNanos = hold.toNanos();
        for (String node : nodes.names()) {
            List<Client> ofNode = new ArrayList<>();
            for (int i = 0; i < perNode; i++) {
                Client client = new Client(new ServerAddress.Unix(nodes.socket(node)), node + "own" + i, i == 0);
                ofNode.add(client);
                threads.start(client.resource, client);
            }
            clients.put(node, ofNode);
        }
    }

    /** Resets the statistics and failures of the clients of these nodes. */
    void forget(List<String> nodes) {
        of(nodes).forEach(Client::forget);
    }

    /** Returns the failed requests and lost locks of the clients of these nodes. */
    List<String> failures(List<String> nodes) {
        return of(nodes).stream().flatMap(client -> client.failures.stream()).toList();
    }

    /** Returns the lowest number of grants among the looping clients of these nodes. */
    long fewestGrants(List<String> nodes) {
        return of(nodes).stream()
                .filter(client -> !client.keeps)
                .mapToLong(Client::grants)
                .min()
                .orElseThrow();
    }

    /** Returns the total number of grants to the clients of these nodes. */
    long grants(List<String> nodes) {
        return of(nodes).stream().mapToLong(Client::grants).sum();
    }

    /** Returns the longest time that a client of these nodes has waited for a lock, including current waits. */
    long longestWaitMillis(List<String> nodes) {
        return of(nodes).stream().mapToLong(Client::longestWaitMillis).max().orElseThrow();
    }

    private List<Client> of(List<String> nodes) {
        return nodes.stream().flatMap(node -> clients.get(node).stream()).toList();
    }

    @Override
    public void close() throws InterruptedException {
        threads.close();
    }

    private final class Client implements Runnable {
        final List<String> failures = new CopyOnWriteArrayList<>();
        final String resource;
        private final ServerAddress address;
        private final boolean keeps;
        private long longestNanos;
        private long askedNanos;
        private boolean isWaiting;
        private long grants;

        Client(ServerAddress address, String resource, boolean keeps) {
            this.address = address;
            this.resource = resource;
            this.keeps = keeps;
        }

        synchronized void forget() {
            failures.clear();
            longestNanos = 0;
            grants = 0;
            askedNanos = System.nanoTime();
        }

        synchronized long grants() {
            return grants;
        }

        synchronized long longestWaitMillis() {
            long now = isWaiting ? System.nanoTime() - askedNanos : 0;
            return TimeUnit.NANOSECONDS.toMillis(Math.max(longestNanos, now));
        }

        private synchronized void noteAsking() {
            isWaiting = true;
            askedNanos = System.nanoTime();
        }

        private synchronized void noteAnswer() {
            isWaiting = false;
            longestNanos = Math.max(longestNanos, System.nanoTime() - askedNanos);
        }

        private synchronized void noteGrant() {
            grants++;
        }

        @Override
        public void run() {
            while (!threads.isEnded()) {
                try (FlomClient client = new FlomClient(ClientSettings.of(address))) {
                    while (!threads.isEnded()) {
                        hold(client);
                    }
                } catch (FlomException e) {
                    failures.add(resource + ": " + e.getMessage());
                    LockSupport.parkNanos(50_000_000);
                } catch (InterruptedException e) {
                    return;
                }
            }
        }

        private void hold(FlomClient client) throws InterruptedException {
            noteAsking();
            HeldLock lock;
            try {
                lock = client.acquire(LockRequest.of(resource).waitingForever());
            } finally {
                noteAnswer();
            }
            noteGrant();
            if (keeps) {
                BlockingQueue<String> losses = new ArrayBlockingQueue<>(1);
                lock.onLost(loss -> losses.add(loss.detail()));
                failures.add(resource + " was lost: " + losses.take());
            } else {
                LockSupport.parkNanos(holdNanos);
                lock.release();
            }
        }
    }
}
