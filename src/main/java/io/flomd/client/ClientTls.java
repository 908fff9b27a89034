package io.flomd.client;

import io.flomd.tls.TlsFiles;

/**
 * The TLS settings of a client. They enable TLS 1.2 or 1.3 on every TCP connection; Unix domain sockets are never
 * encrypted.
 *
 * <p>The server's certificate must be issued by one of the trusted certificate authorities. The two checks of the
 * server's identity are optional.
 *
 * @param files the client's certificate and key, and the trusted authorities. They are read again for each connection,
 *     so they can be rotated without a restart
 * @param checkPeerId whether the machine id that the server sends must equal the common name of its certificate
 * @param checkHostName whether the certificate must be valid for the server's host name, or for its address if it was
 *     found by discovery
 */
public record ClientTls(TlsFiles files, boolean checkPeerId, boolean checkHostName) {
    /** Returns settings that use these files and check neither the machine id nor the host name. */
    public static ClientTls of(TlsFiles files) {
        return new ClientTls(files, false, false);
    }

    /** Returns a copy that also compares the server's machine id with its certificate. */
    public ClientTls checkingPeerId() {
        return new ClientTls(files, true, checkHostName);
    }

    /** Returns a copy that also verifies the server's host name against its certificate. */
    public ClientTls checkingHostName() {
        return new ClientTls(files, checkPeerId, true);
    }
}
