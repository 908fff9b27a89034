package io.flomd.table.model;

/** The reason why a session was closed. */
public enum SessionEnd {
    /** The client disconnected or ended the session. */
    CLOSED,
    /**
     * An operator closed the session, or the session was a lease that was revoked when an operator recovered the
     * cluster.
     */
    REVOKED,
    /** The client's node lost contact with the other nodes. */
    NODE_LOST,
    /** The client did not renew its lease in time. */
    EXPIRED,
    /** The keep time of a kept lock has passed. */
    KEPT_LONG_ENOUGH,
    /** The server was shutting down, and the session held no lock. */
    RETIRED,
    /** The client released a resource that it had never requested (FLoM protocol, unlock). */
    RELEASED_UNKNOWN_RESOURCE,
    /** The client released a sequence that it did not hold (FLoM protocol, unlock). */
    RELEASED_SEQUENCE_NOT_HELD,
    /** The process of a lease ended without closing it. */
    CRASHED;

    /** Whether the table ended the session because of a protocol violation. */
    public boolean isViolation() {
        return this == RELEASED_UNKNOWN_RESOURCE || this == RELEASED_SEQUENCE_NOT_HELD;
    }
}
