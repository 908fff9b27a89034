package io.flomd.client;

/**
 * Describes how a held lock was lost. Another client may have acquired it since.
 *
 * @param kind the category of the cause
 * @param detail a description for people, which usually includes the server's address
 */
public record LockLoss(Kind kind, String detail) {
    /** Describes a lock that counts as lost because no server has confirmed it since this host woke from sleep. */
    public static final LockLoss UNCONFIRMED =
            new LockLoss(Kind.CONNECTION_BROKEN, "no server has confirmed it since this host was suspended");

    static final LockLoss CLOSED = new LockLoss(Kind.CLOSED_BY_CLIENT, "this client was closed while it held the lock");

    /** The category of the cause of a loss. */
    public enum Kind {
        /**
         * The server closed the connection or released the lock, because a time limit expired, an operator revoked the
         * lock, or the server shut down.
         */
        CLOSED_BY_SERVER,
        /**
         * The connection broke or the server stopped answering. With a lease, no server confirmed a renewal in time.
         */
        CONNECTION_BROKEN,
        /** The server sent a message that violates the protocol. */
        PROTOCOL_ERROR,
        /** This client was closed while it held the lock. */
        CLOSED_BY_CLIENT
    }
}
