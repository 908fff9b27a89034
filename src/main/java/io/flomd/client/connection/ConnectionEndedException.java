package io.flomd.client.connection;

/** Thrown if a connection has closed, or must be closed, before a request is decided. */
final class ConnectionEndedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient ConnectionEnd end;

    ConnectionEndedException(ConnectionEnd end) {
        super(end.detail(), null, false, false);
        this.end = end;
    }

    ConnectionEnd end() {
        return end;
    }
}
