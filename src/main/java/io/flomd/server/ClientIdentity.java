package io.flomd.server;

import io.flomd.access.AccessSubject;
import io.flomd.table.SessionInfo;
import io.flomd.tls.PeerNames;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Verified identity of a client.
 *
 * @param names names in its certificate; null without one
 * @param boundToMachine whether its machine id must be the common name of its certificate (FLoM protocol, TLS)
 */
record ClientIdentity(@Nullable PeerNames names, boolean boundToMachine) {
    static final ClientIdentity UNKNOWN = new ClientIdentity(null, false);

    /** Whether the client may send this machine id; null if it sent none. */
    boolean allowsPeerId(@Nullable String peerId) {
        return !boundToMachine || (peerId != null && peerId.equals(commonName()));
    }

    /** Readable name for logs; null without a certificate. */
    @Nullable
    String principal() {
        return names == null ? null : names.principal();
    }

    /** Returns the client as access rules see it. The address of a Unix domain socket is ignored. */
    AccessSubject subject(SessionInfo info, SocketAddress peer) {
        List<String> principals = names == null
                ? List.of()
                : Stream.concat(Stream.ofNullable(names.commonName()), names.alternativeNames().stream())
                        .toList();
        return new AccessSubject(
                peer instanceof InetSocketAddress inet ? inet.getAddress() : null, info.isUnix(), principals);
    }

    @Nullable
    String commonName() {
        return names == null ? null : names.commonName();
    }
}
