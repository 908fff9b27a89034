package io.flomd.cli;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.ServerUnavailableException;
import io.flomd.text.EscapedText;
import io.flomd.text.TimeWithUnit;
import java.util.concurrent.TimeUnit;

/**
 * Finds another server if none answers or one ends before it grants the lock: starts a server, or waits until a service
 * is back.
 */
final class ServerSearch {
    private static final int PAUSE_MILLIS = 500;

    private final FlomClient client;
    private final CommandSettings settings;
    private final CommandContext context;
    private final long startNanos = System.nanoTime();
    private boolean hasStarted;
    private boolean hasPrinted;

    ServerSearch(FlomClient client, CommandSettings settings, CommandContext context) {
        this.client = client;
        this.settings = settings;
        this.context = context;
    }

    /**
     * Connects the client to another server.
     *
     * @throws FlomException if none is found within {@code --reconnect-timeout} and {@code -o}
     */
    void replace(FlomException missing) throws InterruptedException {
        int limit = limitMillis();
        FlomException why = missing;
        if (mayStartServer() && (!hasStarted || leftOf(limit) > 0)) {
            if (hasStarted) {
                // A server that is shutting down may still accept connections.
                pause(limit);
            }
            hasStarted = true;
            try {
                new ServerStarter(settings, context).start(client, missing);
                return;
            } catch (FlomException e) {
                if (settings.socketName != null) {
                    // No other process starts a server for this socket.
                    throw e;
                }
                why = e;
            }
        }
        if (!hasPrinted && limit > 0) {
            hasPrinted = true;
            String resource = acquires() ? "resource '" + settings.resourceName() + "': " : "";
            String message = EscapedText.of(String.valueOf(why.getMessage()));
            context.output()
                    .err("flom: " + (message.startsWith(resource) ? "" : resource) + message
                            + "; looking for a server for " + TimeWithUnit.of(limit));
        }
        while (leftOf(limit) > 0) {
            pause(limit);
            try {
                client.connect();
                return;
            } catch (ServerUnavailableException stillNone) {
                why = stillNone;
            }
        }
        throw why;
    }

    private boolean acquires() {
        return settings.action == Action.RUN || settings.action == Action.TAKE;
    }

    /** A new server would not know the lock that {@code --extend} or {@code --release-key} refers to. */
    private boolean mayStartServer() {
        return settings.daemonLifespanMillis != 0 && acquires();
    }

    private int limitMillis() {
        // No service restarts a server that flom starts for a socket.
        boolean isOwnServer = settings.socketName != null && settings.daemonLifespanMillis != 0 && !acquires();
        if (!settings.looksForServer || isOwnServer) {
            return 0;
        }
        int timeout = settings.resourceTimeoutMillis;
        return timeout < 0 ? settings.reconnectTimeoutMillis : Math.min(timeout, settings.reconnectTimeoutMillis);
    }

    private void pause(int limitMillis) throws InterruptedException {
        Thread.sleep(Math.min(PAUSE_MILLIS, leftOf(limitMillis)));
    }

    private int leftOf(int limitMillis) {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        return (int) Math.max(0, limitMillis - elapsed);
    }

    /** Returns the remaining time of {@code -o} in milliseconds; negative if there is no limit. */
    int leftMillis() {
        int timeout = settings.resourceTimeoutMillis;
        return timeout <= 0 || !hasPrinted ? timeout : Math.max(1, leftOf(timeout));
    }
}
