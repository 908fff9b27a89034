/**
 * Loads TLS certificates and keys from PEM files, for the service and its clients, using only the JDK.
 *
 * <p>Start with {@code TlsIdentity}, which loads the three {@code TlsFiles}, checks that the key matches the
 * certificate, and provides the JDK's key and trust managers. {@code PemFile} does the parsing. {@code PeerNames}
 * extracts the names from a peer's certificate, for identity checks and access rules.
 */
@NullMarked
package io.flomd.tls;

import org.jspecify.annotations.NullMarked;
