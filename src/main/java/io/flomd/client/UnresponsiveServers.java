package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the servers that have failed to answer in time, so that they are tried last. It also tells the observer when
 * an outage of all servers starts and ends. Thread-safe.
 */
final class UnresponsiveServers {
    /** Maximum number of servers to remember. */
    static final int MAX = 64;

    private final ClientObserver observer;

    @GuardedBy("this")
    private final Set<String> servers = new LinkedHashSet<>();
    /** Whether an outage has been reported to the observer and has not ended yet. */
    @GuardedBy("this")
    private boolean isOutageReported;

    UnresponsiveServers(ClientObserver observer) {
        this.observer = observer;
    }

    void onNoAnswer(Connection connection) {
        add(connection.server());
        if (all().size() >= connection.addressCount()) {
            onNoServer("server " + connection.server() + " does not answer");
        }
    }

    void onNoServer(@Nullable String why) {
        synchronized (this) {
            if (isOutageReported) {
                return;
            }
            isOutageReported = true;
        }
        observer.onServersAway(String.valueOf(why));
    }

    void onAnswer(String server) {
        boolean isBack;
        synchronized (this) {
            servers.remove(server);
            isBack = isOutageReported;
            isOutageReported = false;
        }
        if (isBack) {
            observer.onServerBack(server);
        }
    }

    synchronized void add(String server) {
        if (servers.add(server) && servers.size() > MAX) {
            Iterator<String> oldest = servers.iterator();
            oldest.next();
            oldest.remove();
        }
    }

    synchronized boolean contains(String server) {
        return servers.contains(server);
    }

    synchronized Set<String> all() {
        return servers.isEmpty() ? Set.of() : Set.copyOf(servers);
    }
}
