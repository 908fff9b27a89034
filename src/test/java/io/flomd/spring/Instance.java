package io.flomd.spring;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.ServerAddress;
import io.flomd.server.TestServer;
import io.flomd.table.LockLimits;
import io.flomd.table.TableLimit;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** One of several processes, as far as a server can tell, with a thread of its own. */
final class Instance implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(60);
    /** Limits of a server for a few instances. */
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

    /** Takes all locks from their holders, as an operator does. */
    static void revokeAll(TestServer server) {
        server.view()
                .resources()
                .forEach(resource -> resource.holders()
                        .forEach(holder -> server.engine.revoke(
                                holder.session(), holder.name(), holder.request(), "taken by a test")));
    }

    /** Does something on its thread, and waits for that. */
    <T> T call(Callable<T> work) throws Exception {
        return begin(work).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Whether something is so on its thread. */
    boolean is(Callable<Boolean> work) throws Exception {
        return call(work);
    }

    /** Does something on its thread. */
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
