package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.FlomException;
import io.flomd.client.Internals;
import io.flomd.client.LockLoss;
import io.flomd.client.failover.ProtocolMismatchException;
import io.flomd.wire.ReturnCode;

/**
 * Describes how a connection ended.
 *
 * @param code the return code for requests that were waiting for an answer
 * @param isDraining whether the server is shutting down and accepts no more requests
 */
public record ConnectionEnd(LockLoss.Kind kind, ReturnCode code, String detail, boolean isDraining) {
    ConnectionEnd(LockLoss.Kind kind, ReturnCode code, String detail) {
        this(kind, code, detail, false);
    }

    /** Describes a connection that can no longer be used because its server is shutting down. */
    static ConnectionEnd draining(String server) {
        return new ConnectionEnd(
                LockLoss.Kind.CLOSED_BY_SERVER,
                ReturnCode.RECV_ERROR,
                "server " + server + " is shutting down and accepts no more requests",
                true);
    }

    static ConnectionEnd closedHere(String server) {
        return new ConnectionEnd(
                LockLoss.Kind.CLOSED_BY_CLIENT,
                ReturnCode.CONNECTION_CLOSED,
                "this client closed the connection to server " + server);
    }

    /** Whether the peer does not speak the FLoM protocol, so that retrying is pointless. */
    boolean isProtocolError() {
        return kind == LockLoss.Kind.PROTOCOL_ERROR;
    }

    LockLoss asLoss() {
        return new LockLoss(kind, detail);
    }

    /**
     * Creates the exception for a connection that closed without an answer.
     *
     * @param what describes the disconnect; likely causes are appended if the server gave none
     */
    public FlomException asFailure(ClientSettings settings, Connection connection, String what) {
        if (isProtocolError()) {
            return new ProtocolMismatchException(code, what);
        }
        boolean hasReason = connection.hasAnswered() || code != ReturnCode.RECV_ERROR;
        String reasons = " without a response: it is shutting down, is not ready, "
                + (settings.tls() == null ? "requires TLS, " : "") + "or has too many clients";
        return Internals.unavailable(code, hasReason ? what : what + reasons, null);
    }
}
