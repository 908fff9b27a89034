package io.flomd.client.failover;

import io.flomd.client.ClientSettings;
import io.flomd.client.ServerAddress;
import io.flomd.client.failover.PlayedHost.Socket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Connects a simulated host to the addresses that a real {@link Failover} chooses. */
public final class PlayedConnector {
    public final Failover failover;

    private final ClientSettings settings;
    private final PlayedHost host;
    private final List<ServerAddress.Tcp> nodes;

    public PlayedConnector(ClientSettings settings, PlayedHost host) {
        this.settings = settings;
        this.host = host;
        this.failover = new Failover(settings);
        this.nodes = host.addresses().stream()
                .map(name -> new ServerAddress.Tcp(name, 1))
                .toList();
    }

    /** Makes one attempt, and passes the address and the socket to {@code done}. The socket is null if it fails. */
    public void connect(Failover.Attempt plan, Socket peer, BiConsumer<String, @Nullable Socket> done) {
        Candidates candidates = new Candidates(plan);
        Queue<ServerAddress.Tcp> untried = new ArrayDeque<>();
        do {
            failover.order.ofNodes(nodes).stream()
                    .filter(node -> !candidates.avoids(node.host()))
                    .forEach(untried::add);
        } while (candidates.switchToLastResort());
        connectToNext(untried, plan, peer, done);
    }

    private void connectToNext(
            Queue<ServerAddress.Tcp> untried,
            Failover.Attempt plan,
            Socket peer,
            BiConsumer<String, @Nullable Socket> done) {
        ServerAddress.Tcp node = untried.poll();
        if (node == null) {
            done.accept("", null);
            return;
        }
        host.connect(node.host(), plan.connectNanos(settings, untried.size() + 1), peer, socket -> {
            if (socket == null) {
                connectToNext(untried, plan, peer, done);
            } else {
                failover.order.onNodeReached(node);
                done.accept(node.host(), socket);
            }
        });
    }
}
