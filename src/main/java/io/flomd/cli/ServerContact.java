package io.flomd.cli;

import io.flomd.client.ClientObserver;
import io.flomd.client.LockRequest;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Notices whether any server has responded during this run. Such a server may have given the lock to another client,
 * even if it cannot be reached now. This class observes the client's network events, and passes them on.
 */
final class ServerContact implements ClientObserver {
    private final ClientObserver next;
    private volatile boolean hasServerResponded;
    private volatile boolean hasDiscoveredPermanentServer;

    ServerContact(ClientObserver next) {
        this.next = next;
    }

    /** Whether a server has answered a query, sent a message or closed a connection. */
    boolean hasServerResponded() {
        return hasServerResponded;
    }

    boolean hasDiscoveredPermanentServer() {
        return hasDiscoveredPermanentServer;
    }

    @Override
    public void onDiscovered(String server, boolean isTemporary) {
        hasServerResponded = true;
        if (!isTemporary) {
            hasDiscoveredPermanentServer = true;
        }
        next.onDiscovered(server, isTemporary);
    }

    @Override
    public void onReceived(Object message) {
        hasServerResponded = true;
        next.onReceived(message);
    }

    @Override
    public void onClosedByServer(String server) {
        hasServerResponded = true;
        next.onClosedByServer(server);
    }

    @Override
    public void onConnecting(String server) {
        next.onConnecting(server);
    }

    @Override
    public void onConnected(String server) {
        next.onConnected(server);
    }

    @Override
    public void onDiscoveryStart(InetSocketAddress target) {
        next.onDiscoveryStart(target);
    }

    @Override
    public void onDiscoveryQuery(int attempt, InetSocketAddress target, String query) {
        next.onDiscoveryQuery(attempt, target, query);
    }

    @Override
    public void onDiscoveryWait(int attempt) {
        next.onDiscoveryWait(attempt);
    }

    @Override
    public void onDiscoveryIgnored(InetSocketAddress from) {
        next.onDiscoveryIgnored(from);
    }

    @Override
    public void onDiscoveryEnd(int attempt, InetSocketAddress target, @Nullable String answer) {
        next.onDiscoveryEnd(attempt, target, answer);
    }

    @Override
    public void onTlsFilesUnusable(String why) {
        next.onTlsFilesUnusable(why);
    }

    @Override
    public void onServersAway(String why) {
        next.onServersAway(why);
    }

    @Override
    public void onServerBack(String server) {
        next.onServerBack(server);
    }

    @Override
    public boolean seesMessages() {
        return next.seesMessages();
    }

    @Override
    public void onSent(String message) {
        next.onSent(message);
    }

    @Override
    public boolean seesWaits() {
        return next.seesWaits();
    }

    @Override
    public void onWaiting(LockRequest request, @Nullable String holder, int position) {
        next.onWaiting(request, holder, position);
    }
}
