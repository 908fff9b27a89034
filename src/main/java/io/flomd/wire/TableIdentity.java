package io.flomd.wire;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The lock table for which a server speaks in discovery (ADR-26).
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param id the same for all nodes of a cluster, and different for all other servers
 */
public record TableIdentity(String id, Kind kind) {
    /** Who serves a lock table. */
    public enum Kind {
        /** One permanent server. */
        SINGLE,
        /** Several nodes, some of which may run a release that sends no identity. */
        CLUSTER,
        /** A server that {@code flom} has started because it found none. */
        TEMPORARY,
        /** A temporary server that grants nothing until it has found that it is alone. */
        CANDIDATE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Parses a kind. One that only a later release knows counts as {@link #SINGLE}, which is the strictest. */
        static Kind of(@Nullable String word) {
            for (Kind kind : values()) {
                if (kind.word().equals(word)) {
                    return kind;
                }
            }
            return SINGLE;
        }
    }

    /**
     * Whether two answers are known to stand for different lock tables. An answer without an identity (null) comes from
     * FLoM or from an earlier release, and may belong to a cluster that is being upgraded.
     */
    public static boolean differ(@Nullable TableIdentity one, @Nullable TableIdentity other) {
        if (one != null && other != null) {
            return !one.id.equals(other.id);
        }
        TableIdentity known = one == null ? other : one;
        return known != null && known.kind != Kind.CLUSTER;
    }
}
