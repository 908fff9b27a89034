package io.flomd.network;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.HeldLock;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A program that holds a lock in a cluster and requests it again whenever it is lost. It prints lines such as
 * {@code held 1 after 12 ms}, {@code kept 1 at SERVER} and {@code lost 1: REASON}.
 *
 * <p>Arguments: the comma-separated node addresses, the resource, and optionally the time to live of a lease.
 */
final class MovingClient {
    private MovingClient() {}

    public static void main(String[] arguments) throws InterruptedException {
        ServerAddress nodes = ServerAddress.tcp(arguments[0], ServerAddress.DEFAULT_PORT);
        ClientSettings settings = ClientSettings.builder(nodes)
                .lease(arguments.length > 2 ? Duration.parse(arguments[2]) : null)
                .build();
        try (FlomClient client = new FlomClient(settings)) {
            for (int i = 1; true; i++) {
                long asked = System.nanoTime();
                HeldLock lock = client.acquire(LockRequest.of(arguments[1]).waitingForever());
                String server = lock.server();
                BlockingQueue<String> losses = new ArrayBlockingQueue<>(1);
                lock.onLost(loss -> losses.add(loss.detail()));
                System.out.println(
                        "held " + i + " after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked) + " ms");
                String loss;
                while ((loss = losses.poll(100, TimeUnit.MILLISECONDS)) == null) {
                    if (!lock.server().equals(server) && lock.isHeld()) {
                        server = lock.server();
                        System.out.println("kept " + i + " at " + server);
                    }
                }
                System.out.println("lost " + i + ": " + loss);
            }
        }
    }
}
