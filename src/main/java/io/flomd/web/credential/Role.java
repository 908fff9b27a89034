package io.flomd.web.credential;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Permissions of an HTTP client. An operator has all other roles. */
public enum Role {
    /** See health, info, meters and the files of the console. */
    NONE,
    /** See locks, sessions and events. */
    READER,
    /** Take locks over HTTP, and see only these. */
    CLIENT,
    /** Release locks, end sessions, drain the service. */
    OPERATOR;

    /** Begins the names of roles at identity providers, such as {@code flomd.reader}. */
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

    /** Whether a client with these roles may do what needs this role. */
    boolean isIn(Set<Role> roles) {
        return this == NONE || roles.contains(this) || roles.contains(OPERATOR);
    }

    /** Returns the first of operator, reader and client that is among the roles. */
    static Role first(Set<Role> roles) {
        return Stream.of(OPERATOR, READER, CLIENT)
                .filter(roles::contains)
                .findFirst()
                .orElse(NONE);
    }
}
