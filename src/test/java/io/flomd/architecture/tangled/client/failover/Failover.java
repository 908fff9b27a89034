package io.flomd.architecture.tangled.client.failover;

import io.flomd.architecture.tangled.client.Client;
import io.flomd.architecture.tangled.client.connection.ConnectionSession;
import java.net.Socket;

/**
 * Violation: a state machine uses a thread, a socket and, through another class, the clock. It also uses a higher
 * layer.
 */
public final class Failover {
    public final ConnectionSession session = new ConnectionSession();

    public Thread thread() {
        return Thread.currentThread();
    }

    public Socket socket() {
        return new Socket();
    }

    public long clock() {
        return Client.now();
    }
}
