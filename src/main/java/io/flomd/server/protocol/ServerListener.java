package io.flomd.server.protocol;

import io.flomd.server.ServerSettings;
import io.flomd.wire.MalformedMessageException;

/** Receives connection events in order to update meters. Its methods are called on event loops and must not block. */
public interface ServerListener {
    /** Why a new connection was closed. */
    enum Rejection {
        TOO_MANY_CONNECTIONS,
        /** The client's address has the maximum number of connections. */
        TOO_MANY_CONNECTIONS_OF_SOURCE,
        /** Too many connections from the client's address are open but have not sent their first message yet. */
        TOO_MANY_HANDSHAKES_OF_SOURCE,
        /**
         * The operating system had no file descriptor or memory to accept the connection. The connection stays in the
         * listen backlog.
         */
        NOT_ACCEPTED,
        NOT_READY,
        DRAINING,
        /** The client sent a wrong token, or none although it needs one. */
        TOKEN,
        /**
         * The TLS handshake failed, because the client sent no certificate, sent an untrusted certificate, or did not
         * use TLS.
         */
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
        /** The client sent a machine id that differs from the common name in its certificate. */
        PEER_ID_MISMATCH,
        UNREAD_ANSWERS,
        /**
         * The unread answers of all clients together exceed the total limit, and this client's unread answers exceed
         * its even share of that limit.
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

    /** Called when a client's next message is delayed because its address has reached the rate limit. */
    default void onSourcePaused() {}

    /** Called when a new scheduled job is refused because the lock table has no room for its records. */
    default void onTooManyJobs() {}

    default void onLost(Loss why) {}

    default void onShutdownMessage(boolean allowed) {}
}
