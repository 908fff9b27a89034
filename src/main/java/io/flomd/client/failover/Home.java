package io.flomd.client.failover;

import io.flomd.client.Discovery;
import io.flomd.wire.TableIdentity;
import org.jspecify.annotations.Nullable;

/**
 * The lock table to which discovery has led a connection. A session of that connection returns only there (ADR-26).
 *
 * @param place the address at which the client has reached the server
 * @param table null if the server sends no identity
 */
public record Home(Discovery.Found place, @Nullable TableIdentity table) {
    /** Whether a server with this identity has the same lock table, as far as the identities tell. */
    public boolean isTable(@Nullable TableIdentity other) {
        return !TableIdentity.differ(table, other) && (table == null || other != null);
    }

    /**
     * Whether a server at this address has replaced the session's server. The session must ask it even if it has a new
     * table, because only that tells the holders at once that their locks are gone. A cluster outlives any one node.
     */
    public boolean isReplacedAt(Discovery.Found other) {
        return (table == null || table.kind() != TableIdentity.Kind.CLUSTER) && place.isAt(other);
    }
}
