package io.flomd.access;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Client that makes a request.
 *
 * @param address null if unknown, or if the client is on this host
 * @param isUnix whether the client uses the Unix domain socket
 * @param principals names in the client's certificate, or the name of its token; empty without either
 * @param token null if the client has none
 */
public record AccessSubject(
        @Nullable InetAddress address,
        boolean isUnix,
        List<String> principals,
        @Nullable Token token) {
    /** A token that the server has verified. Thread-safe. */
    public interface Token {
        /** Returns the name of its owner. */
        String name();

        /** Whether the operator has removed the token since. Its owner may then only finish what it has begun. */
        default boolean isRemoved() {
            return false;
        }
    }

    public AccessSubject(@Nullable InetAddress address, boolean isUnix, List<String> principals) {
        this(address, isUnix, principals, null);
    }

    public AccessSubject {
        principals = List.copyOf(principals);
    }

    public static AccessSubject at(InetAddress address) {
        return new AccessSubject(address, false, List.of());
    }

    public boolean hasRemovedToken() {
        return token != null && token.isRemoved();
    }
}
