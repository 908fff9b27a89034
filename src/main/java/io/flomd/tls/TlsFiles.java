package io.flomd.tls;

import java.nio.file.Path;

/**
 * The PEM files that a client or server needs for mutual TLS.
 *
 * @param certificate its own certificate, followed by any intermediate certificates
 * @param privateKey the certificate's unencrypted private key, in PKCS#8, PKCS#1 or SEC 1 format
 * @param caCertificate the certificate authorities that it trusts to issue the certificates of its peers
 */
public record TlsFiles(Path certificate, Path privateKey, Path caCertificate) {}
