package io.flomd.table.model;

/** State of a lease or of one of its requests. */
public enum LeaseStatus {
    OPENED,
    /** The lease was already open. */
    RENEWED,
    /** The table does not know the lease. */
    NO_LEASE,
    /** The lease has ended and cannot be opened again. */
    LEASE_OVER,
    WAITING,
    HELD,
    /** The request number is already used by a different request of the lease. */
    OTHER_REQUEST,
    /** The client released the lock or cancelled the request. */
    RELEASED,
    /** The lock was released, but no other client gets it before the end of its keep time. */
    KEPT,
    /** The lock reached its maximum hold time. */
    EXPIRED,
    /** An operator revoked the lock. */
    REVOKED,
    /**
     * The parent lock was released or has expired. Other clients still cannot acquire the lock until the client
     * releases this child request.
     */
    PARENT_ENDED,
    REFUSED,
    /**
     * The node does not know the state of the request, or whether the command was applied. The client must ask again,
     * at any node. Only engines report this value.
     */
    UNKNOWN,
    /** The request has ended, but the table no longer remembers how. */
    FORGOTTEN
}
