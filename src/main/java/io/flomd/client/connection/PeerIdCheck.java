package io.flomd.client.connection;

import io.flomd.client.ClientSettings;
import io.flomd.client.ClientTls;
import io.flomd.client.FlomException;
import io.flomd.tls.PeerNames;
import io.flomd.wire.ReturnCode;
import org.jspecify.annotations.Nullable;

/** Implements {@link ClientTls#checkPeerId}. */
public final class PeerIdCheck {
    private PeerIdCheck() {}

    /**
     * Compares the machine id in a server's first answer with its certificate, if the settings require it.
     *
     * @throws FlomException if the machine id differs from the certificate's common name, or either is missing
     */
    public static void verify(ClientSettings settings, Connection connection, @Nullable String peerId) {
        ClientTls tls = settings.tls();
        PeerNames peer = connection.peer();
        if (tls == null || !tls.checkPeerId() || peer == null) {
            return;
        }
        String name = peer.commonName();
        if (name == null || peerId == null) {
            throw new FlomException(
                    ReturnCode.NULL_OBJECT,
                    "server " + connection.server()
                            + (name == null ? " has no common name in its certificate" : " sent no machine ID"));
        }
        if (!name.equals(peerId)) {
            throw new FlomException(
                    ReturnCode.UNIQUE_ID_DOES_NOT_MATCH,
                    "server " + connection.server() + " sent machine ID '" + peerId
                            + "', but its certificate was issued to '" + name + "'");
        }
    }
}
