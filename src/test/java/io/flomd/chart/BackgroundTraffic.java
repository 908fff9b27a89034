package io.flomd.chart;

import io.flomd.server.TestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Generates a continuous mix of valid and invalid client traffic, so that the server's metrics have data. */
final class BackgroundTraffic implements AutoCloseable {
    /** The operator token that the server must be configured with. */
    static final String TOKEN = "the-token-of-operators-in-this-test";

    /** A path with one more level than the default limit allows. */
    private static final String TOO_DEEP = "/a".repeat(65);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final InetSocketAddress locks;
    private final URI http;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Thread thread = new Thread(this::run, "clients");
    private volatile boolean closed;

    BackgroundTraffic(InetSocketAddress locks, URI http) {
        this.locks = locks;
        this.http = http;
        thread.start();
    }

    private void run() {
        try (TestClient holder = new TestClient(locks);
                TestClient waiter = new TestClient(locks)) {
            holder.lock("kept");
            waiter.lock("kept");
            while (!closed) {
                takeTurns();
                new TestClient(locks).send("no message of the protocol</msg>").close();
                try (TestClient lost = new TestClient(locks)) {
                    lost.lock(TOO_DEEP);
                }
                client.send(
                        HttpRequest.newBuilder(http.resolve("/api/v1/resources"))
                                .header("Authorization", "Bearer a-token-that-somebody-guessed")
                                .build(),
                        HttpResponse.BodyHandlers.discarding());
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** One client holds the lock, another abandons its wait, and a third gets the lock when it is released. */
    private void takeTurns() {
        try (TestClient first = new TestClient(locks);
                TestClient second = new TestClient(locks)) {
            first.lock("shared");
            try (TestClient impatient = new TestClient(locks)) {
                impatient.lock("shared");
            }
            second.lock("shared");
            first.unlock("shared");
            second.receive();
            second.unlock("shared");
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
