package io.flomd.server;

import io.flomd.wire.MalformedMessageException;

/** Receives connection events in order to update meters. Its methods are called on event loops and must not block. */
public interface ServerListener {
    /** Why a new connection was closed. */
    enum Rejection {
        TOO_MANY_CONNECTIONS,
        /** The client's address has the maximum number of connections. */
        TOO_MANY_CONNECTIONS_OF_SOURCE,
        /** Too many connections from the client's address have not sent a message. */
        TOO_MANY_HANDSHAKES_OF_SOURCE,
        /** The operating system had no file descriptor or memory to accept the connection. It stays in the backlog. */
        NOT_ACCEPTED,
        NOT_READY,
        DRAINING,
        /** The TLS handshake failed: no certificate, an untrusted one, or no TLS. */
        TLS_HANDSHAKE,
        /** The TLS handshake exceeded the first-message timeout. */
        TLS_HANDSHAKE_TIMEOUT
    }

    /** Why the server disconnected a client. Malformed messages are reported separately. */
    enum Violation {
        /**
         * A message that is not allowed at this point, such as a server message, a ping, or a shutdown request after a
         * lock request.
         */
        UNEXPECTED_MESSAGE,
        /** An unknown lock mode, or a negative quantity. */
        BAD_VALUE,
        /** An unlock of a resource that was never locked on this connection. */
        WRONG_UNLOCK,
        FIRST_MESSAGE_TIMEOUT,
        /** A machine id that differs from the client's certificate. */
        PEER_ID_MISMATCH,
        UNREAD_ANSWERS,
        /**
         * The unread answers of all clients exceed the total limit, and this client has more than an even share of
         * them.
         */
        UNREAD_ANSWERS_TOTAL
    }

    /** Why a connection ended although its client did not close it. */
    enum Loss {
        /** The peer was silent for the detection time of {@link ServerSettings.Keepalive}. */
        VANISHED,
        /**
         * The peer still answered keepalive probes, but its receive buffer stayed full for the whole detection time.
         */
        NOT_READING,
        /** The peer, or a device on the network path, reset the connection. */
        RESET,
        /** An operator ended the session or revoked one of its locks. */
        REVOKED,
        /** This node was partitioned from its cluster. */
        NODE_LOST,
        FAILED
    }

    default void onConnected(String transport) {}

    default void onDisconnected(String transport) {}

    default void onRejected(Rejection rejection) {}

    default void onMalformed(MalformedMessageException.Reason reason) {}

    default void onViolation(Violation violation) {}

    /**
     * Called when a client reaches the maximum number of unanswered requests, so that its next requests have to wait.
     */
    default void onRequestsPaused() {}

    /** Called when the rate limit of a client's address delays its next message. */
    default void onSourcePaused() {}

    default void onLost(Loss why) {}

    default void onShutdownMessage(boolean allowed) {}
}
