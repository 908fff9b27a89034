package io.flomd.cli.service;

import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.RetryPolicy;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Recovers when no server is reachable, or when the server fails before it grants the lock. It either starts a local
 * server or waits until the service is back.
 */
public final class ServerSearch {
    private static final int PAUSE_MILLIS = 500;

    private final FlomClient client;
    private final CommandSettings settings;
    private final CommandContext context;
    private final @Nullable ServerContact contact;
    private final long startNanos = System.nanoTime();
    private boolean hasStarted;
    private boolean hasPrinted;

    /** @param contact null if the action acquires no lock */
    public ServerSearch(
            FlomClient client, CommandSettings settings, CommandContext context, @Nullable ServerContact contact) {
        this.contact = contact;
        this.client = client;
        this.settings = settings;
        this.context = context;
    }

    /**
     * Connects the client to another server.
     *
     * @throws FlomException if none is found within {@code --reconnect-timeout} and {@code -o}
     */
    public void replace(FlomException missing) throws InterruptedException {
        int limit = limitMillis();
        FlomException why = missing;
        if (mayStartServer(missing) && (!hasStarted || leftOf(limit) > 0)) {
            try {
                startServer(missing, limit);
                return;
            } catch (FlomException e) {
                if (settings.socketName != null) {
                    // Nothing else will start a server on this socket, so waiting is pointless.
                    throw e;
                }
                why = e;
            }
        }
        if (!hasPrinted && limit > 0) {
            hasPrinted = true;
            printSearch(why, limit);
        }
        awaitServer(why, limit);
    }

    private void startServer(FlomException missing, int limitMillis) throws InterruptedException {
        if (hasStarted) {
            // Pause first, because the previous server may still be listening while it shuts down.
            pause(limitMillis);
        }
        hasStarted = true;
        new ServerStarter(settings, context).start(client, missing);
    }

    private void printSearch(FlomException why, int limitMillis) {
        String resource = settings.action.acquiresLock() ? "resource '" + settings.resourceName() + "': " : "";
        String message = EscapedText.of(String.valueOf(why.getMessage()));
        context.output()
                .err("flom: " + (message.startsWith(resource) ? "" : resource) + message + "; retrying for up to "
                        + TimeWithUnit.of(limitMillis));
    }

    /** Retries until the client is connected. Throws the most recent failure if the time runs out. */
    private void awaitServer(FlomException firstFailure, int limitMillis) throws InterruptedException {
        FlomException failure = firstFailure;
        while (leftOf(limitMillis) > 0) {
            pause(limitMillis);
            try {
                client.connect();
                return;
            } catch (FlomException stillNone) {
                if (!RetryPolicy.classify(stillNone).isWorthWaiting()) {
                    throw stillNone;
                }
                failure = stillNone;
            }
        }
        throw failure;
    }

    /**
     * Whether flom may start a server. Starting one is useless for {@code --extend} and {@code --release-key}, because
     * a new server would not know the lock. It is unsafe if a server may exist: one has answered, or the network could
     * not be asked. A temporary server that has answered is no obstacle, because it may have exited since, and a new
     * one first checks that it is alone.
     */
    private boolean mayStartServer(FlomException why) {
        return settings.daemonLifespanMillis != 0
                && settings.clientToken() == null
                && contact != null
                && !contact.hasDiscoveredPermanentServer()
                && RetryPolicy.classify(why) == RetryPolicy.Failure.NO_SERVER;
    }

    private int limitMillis() {
        // Nothing restarts a server that flom itself started on a Unix domain socket. An action that cannot start a new
        // server therefore does not wait for one.
        boolean isOwnServer =
                settings.socketName != null && settings.daemonLifespanMillis != 0 && !settings.action.acquiresLock();
        if (!settings.retriesConnection || isOwnServer) {
            return 0;
        }
        return RetryPolicy.searchMillis(settings.reconnectTimeoutMillis, settings.resourceTimeoutMillis);
    }

    private void pause(int limitMillis) throws InterruptedException {
        Thread.sleep(Math.min(PAUSE_MILLIS, leftOf(limitMillis)));
    }

    private int leftOf(int limitMillis) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return (int) Math.max(0, limitMillis - elapsed);
    }

    /** Returns the remaining time of {@code -o} in milliseconds; negative if there is no limit. */
    public int leftMillis() {
        int timeout = settings.resourceTimeoutMillis;
        return timeout <= 0 || !hasPrinted ? timeout : Math.max(1, leftOf(timeout));
    }
}
