package io.flomd.client;

import io.flomd.tls.TlsFiles;

/**
 * The TLS settings of a client. They enable TLS 1.2 or 1.3 on every TCP connection; Unix domain sockets are never
 * encrypted.
 *
 * <p>The server's certificate must be issued by one of the trusted certificate authorities. If it lists hosts, the
 * server must be one of them, unless its address is a loopback address or was discovered.
 *
 * @param files the client's certificate and key, and the trusted authorities. They are read again for each connection,
 *     so they can be rotated without a restart
 * @param checkPeerId whether the machine id that the server sends must equal the common name of its certificate
 * @param checkHostName whether the certificate must be valid for the server's host name, or for its address if it was
 *     found by discovery
 * @param acceptsOtherHosts whether a certificate may list only other hosts; has no effect with {@code checkHostName}
 */
public record ClientTls(TlsFiles files, boolean checkPeerId, boolean checkHostName, boolean acceptsOtherHosts) {
    /** Creates settings that refuse a certificate that lists only other hosts. */
    public ClientTls(TlsFiles files, boolean checkPeerId, boolean checkHostName) {
        this(files, checkPeerId, checkHostName, false);
    }

    /** Returns settings that use these files, do not check the machine id, and accept a certificate without hosts. */
    public static ClientTls of(TlsFiles files) {
        return new ClientTls(files, false, false);
    }

    /** Returns a copy that also compares the server's machine id with its certificate. */
    public ClientTls checkingPeerId() {
        return new ClientTls(files, true, checkHostName, acceptsOtherHosts);
    }

    /** Returns a copy that also verifies the server's host name against its certificate. */
    public ClientTls checkingHostName() {
        return new ClientTls(files, checkPeerId, true);
    }

    /** Returns a copy that accepts every certificate of a trusted authority, whichever hosts it lists. */
    public ClientTls acceptingOtherHosts() {
        return new ClientTls(files, checkPeerId, false, true);
    }
}
