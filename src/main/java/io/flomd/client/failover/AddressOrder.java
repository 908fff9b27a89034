package io.flomd.client.failover;

import io.flomd.client.ServerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link Failover} that orders the addresses. A client stays with the server that it has reached last.
 *
 * <p>The class has no clock, threads or sockets. Thread-safe.
 */
public final class AddressOrder {
    private volatile ServerAddress.@Nullable Tcp lastNode;
    private volatile String lastAddress = "";
    private volatile @Nullable Home discovered;

    /** Returns the nodes of a cluster in their configured order, beginning with the one that was reached last. */
    @SuppressWarnings("ReferenceEquality") // the nodes always come from the same settings
    public List<ServerAddress.Tcp> ofNodes(List<ServerAddress.Tcp> nodes) {
        ServerAddress.Tcp last = lastNode;
        List<ServerAddress.Tcp> ordered = new ArrayList<>(nodes);
        // The first call of a record's equals would add to the run time of flom.
        for (int i = 0; i < nodes.size(); i++) {
            if (nodes.get(i) == last) {
                Collections.rotate(ordered, -i);
                break;
            }
        }
        return ordered;
    }

    public void onNodeReached(ServerAddress.Tcp node) {
        lastNode = node;
    }

    /** Whether this address comes before the others of its host name, which may stand for several servers. */
    public boolean isPreferred(String address) {
        return address.equals(lastAddress);
    }

    public void onAddressReached(String address) {
        lastAddress = address;
    }

    /** Returns the server to try before a new discovery, or null. */
    public @Nullable Home discovered() {
        return discovered;
    }

    /** Records the discovered server that was reached, or null if that server is gone. */
    public void onDiscovered(@Nullable Home server) {
        discovered = server;
    }
}
