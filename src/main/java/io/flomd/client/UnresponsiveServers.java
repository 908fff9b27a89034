package io.flomd.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Servers that have not answered a request in time; they are asked only if there is no other. Notifies the observer
 * when no server is left, and when one answers again. Thread-safe.
 */
final class UnresponsiveServers {
    /** Maximum number of servers to remember. */
    static final int MAX = 64;

    private final ClientObserver observer;

    @GuardedBy("this")
    private final Set<String> servers = new LinkedHashSet<>();
    /** Whether the observer knows that there is no server. */
    @GuardedBy("this")
    private boolean away;

    UnresponsiveServers(ClientObserver observer) {
        this.observer = observer;
    }

    void onSilence(Connection connection) {
        add(connection.server());
        if (all().size() >= connection.places()) {
            onNoServer("server " + connection.server() + " does not answer");
        }
    }

    void onNoServer(@Nullable String why) {
        synchronized (this) {
            if (away) {
                return;
            }
            away = true;
        }
        observer.onServersAway(String.valueOf(why));
    }

    void onAnswer(String server) {
        boolean isBack;
        synchronized (this) {
            servers.remove(server);
            isBack = away;
            away = false;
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
