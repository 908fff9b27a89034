package io.flomd.web.credential;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Permissions of an HTTP client. An operator has all other roles. */
public enum Role {
    /** May read the health, info and metrics endpoints, and load the console's static files. */
    NONE,
    /** May read locks, sessions and events. */
    READER,
    /** May acquire locks over HTTP, and see only its own locks. */
    CLIENT,
    /** May revoke locks and sessions, and drain the service. */
    OPERATOR;

    /** Prefix of role names at an identity provider, as in {@code flomd.reader}. */
    private static final String AUTHORITY = "flomd.";
    /** Prefixes that Spring adds to scopes and roles. */
    private static final List<String> PREFIXES = List.of("", "SCOPE_", "ROLE_");

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns {@link #NONE} if the authority is unknown. */
    static Role ofAuthority(@Nullable String authority) {
        for (Role role : List.of(OPERATOR, CLIENT, READER)) {
            if (PREFIXES.stream().anyMatch(prefix -> (prefix + AUTHORITY + role.word()).equals(authority))) {
                return role;
            }
        }
        return NONE;
    }

    /** Whether a client with the given roles has this role. An operator has every role. */
    boolean isIn(Set<Role> roles) {
        return this == NONE || roles.contains(this) || roles.contains(OPERATOR);
    }

    /**
     * Returns the one role that messages show for a caller with these roles. The order of preference is operator,
     * reader, client.
     */
    static Role first(Set<Role> roles) {
        for (Role role : List.of(OPERATOR, READER, CLIENT)) {
            if (roles.contains(role)) {
                return role;
            }
        }
        return NONE;
    }
}
