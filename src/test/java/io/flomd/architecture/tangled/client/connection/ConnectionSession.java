package io.flomd.architecture.tangled.client.connection;

/** Violation: a state machine reads the clock. */
public final class ConnectionSession {
    public long clock() {
        return System.nanoTime();
    }
}
