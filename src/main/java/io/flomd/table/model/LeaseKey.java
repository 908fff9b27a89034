package io.flomd.table.model;

/**
 * Identifies a lease by the first 128 bits of the SHA-256 of its secret. Every node can derive the session id from it.
 */
public record LeaseKey(long high, long low) {
    public SessionId session() {
        return new SessionId(SessionId.LEASES, (high >>> 5) + 1);
    }
}
