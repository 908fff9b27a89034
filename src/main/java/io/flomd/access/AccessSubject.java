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
 */
public record AccessSubject(@Nullable InetAddress address, boolean isUnix, List<String> principals) {
    public AccessSubject {
        principals = List.copyOf(principals);
    }

    public static AccessSubject at(InetAddress address) {
        return new AccessSubject(address, false, List.of());
    }
}
