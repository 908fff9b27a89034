package io.flomd.architecture.tangled.client;

import java.net.Socket;

/** Violation: a state machine uses a thread, a socket and, through another class, the clock. */
public final class Failover {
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
