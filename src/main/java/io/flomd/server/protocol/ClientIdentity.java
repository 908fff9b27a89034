package io.flomd.server.protocol;

import io.flomd.access.AccessSubject;
import io.flomd.table.model.SessionInfo;
import io.flomd.tls.PeerNames;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verified identity of a client.
 *
 * @param names names in the client's certificate, or the name of its token; null if it has neither
 * @param boundToMachine whether the machine id in the client's messages must equal the common name of its certificate
 * @param token null if the client has presented none
 */
public record ClientIdentity(@Nullable PeerNames names, boolean boundToMachine, AccessSubject.@Nullable Token token) {
    public static final ClientIdentity UNKNOWN = new ClientIdentity(null, false);

    public ClientIdentity(@Nullable PeerNames names, boolean boundToMachine) {
        this(names, boundToMachine, null);
    }

    /** Whether the client may use this machine id. The argument is null if the client sent no id. */
    public boolean allowsPeerId(@Nullable String peerId) {
        return !boundToMachine || (peerId != null && peerId.equals(commonName()));
    }

    /** Returns the name to use in log messages, or null if the client has no certificate. */
    public @Nullable String principal() {
        return names == null ? null : names.principal();
    }

    /**
     * Returns the description of the client that access rules are checked against. For a client of the Unix domain
     * socket, the peer address is ignored.
     */
    public AccessSubject subject(SessionInfo info, SocketAddress peer) {
        List<String> principals = names == null
                ? List.of()
                : Stream.concat(Stream.ofNullable(names.commonName()), names.alternativeNames().stream())
                        .toList();
        return new AccessSubject(
                peer instanceof InetSocketAddress inet ? inet.getAddress() : null, info.isUnix(), principals, token);
    }

    @Nullable
    String commonName() {
        return names == null ? null : names.commonName();
    }
}
