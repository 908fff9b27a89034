package io.flomd.spring;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.model.LockLimits;
import io.flomd.table.model.TableLimit;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Simulates one application instance: a client and a thread of its own. */
final class Instance implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);
    /** Server limits that allow leases for a few instances. */
    static final LockLimits LEASES = LockLimits.INITIAL.with(TableLimit.LEASES, 100);

    final FlomClient client;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(work -> {
        Thread made = new Thread(work, "instance");
        made.setDaemon(true);
        return made;
    });

    Instance(int port, Duration lease) {
        client = new FlomClient(ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port))
                .lease(lease)
                .answerTimeout(Duration.ofSeconds(5))
                .build());
    }

    /** Revokes all locks, as an operator would. */
    static void revokeAll(TestServer server) {
        server.view()
                .resources()
                .forEach(resource -> resource.holders()
                        .forEach(holder -> server.engine.revoke(
                                holder.session(), holder.name(), holder.request(), "taken by a test")));
    }

    /** Runs the work on this instance's thread and returns its result. */
    <T> T call(Callable<T> work) throws Exception {
        return begin(work).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Evaluates a condition on this instance's thread. */
    boolean is(Callable<Boolean> work) throws Exception {
        return call(work);
    }

    /** Starts the work on this instance's thread. */
    <T> CompletableFuture<T> begin(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    @Override
    public void close() {
        thread.shutdownNow();
        client.close();
    }
}
