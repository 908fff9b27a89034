package io.flomd.wire;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The lock table for which a server speaks in discovery (ADR-26).
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param id the same for all nodes of a cluster, and different for all other servers
 * @param service the name that the operator has given to the service, or null
 * @param welcomesUnnamed whether clients without a service name may use the server although it has one
 */
public record TableIdentity(String id, Kind kind, @Nullable String service, boolean welcomesUnnamed) {
    /** Describes the valid service names. They have the form of a host name, so that a certificate can contain them. */
    public static final String SERVICE_NAMES =
            "a name in the form of a host name, such as production or locks.example.com";

    private static final int MAX_SERVICE_NAME = 253;
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";

    /** Creates the identity of a server without a service name. */
    public TableIdentity(String id, Kind kind) {
        this(id, kind, null, false);
    }

    /** Whether only clients that were given the service name may use the server. */
    public boolean requiresName() {
        return service != null && !welcomesUnnamed;
    }

    /** Whether the text is one of the {@link #SERVICE_NAMES}. */
    public static boolean isServiceName(String text) {
        return text.length() <= MAX_SERVICE_NAME && text.matches(LABEL + "(\\." + LABEL + ")*");
    }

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
