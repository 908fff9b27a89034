package io.flomd.cli.service;

import io.flomd.client.ClientObserver;

/**
 * Notices whether any server has responded during this run. Such a server may have given the lock to another client,
 * even if it cannot be reached now.
 */
public abstract class ServerContact implements ClientObserver {
    private volatile boolean hasServerResponded;
    private volatile boolean hasDiscoveredPermanentServer;

    /** Whether a server has answered a query, sent a message, failed a handshake or closed a connection. */
    public final boolean hasServerResponded() {
        return hasServerResponded;
    }

    final boolean hasDiscoveredPermanentServer() {
        return hasDiscoveredPermanentServer;
    }

    @Override
    public final void onDiscovered(String server, boolean isTemporary) {
        hasServerResponded = true;
        if (!isTemporary) {
            hasDiscoveredPermanentServer = true;
        }
    }

    @Override
    public void onReceived(Object message) {
        hasServerResponded = true;
    }

    @Override
    public final void onClosedByServer(String server) {
        hasServerResponded = true;
    }

    @Override
    public final void onHandshakeFailed(String server) {
        hasServerResponded = true;
    }
}
