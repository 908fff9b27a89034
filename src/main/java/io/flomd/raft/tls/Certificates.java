package io.flomd.raft.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;

/**
 * Authenticates nodes with certificates from a certificate authority (CA). A peer is accepted if the CA has signed its
 * certificate and the certificate names a node of the cluster. Certificates can be replaced at run time; the change
 * affects only new connections. Thread-safe.
 */
public final class Certificates {
    /** The key algorithms that TLS 1.3 allows. */
    private static final List<String> KEY_TYPES = List.of("EC", "RSA", "RSASSA-PSS", "EdDSA");

    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final Trust trust;

    /**
     * @param names extracts the names from a certificate
     * @param nodes the names of the cluster's nodes and their hosts; a peer's certificate must contain one of them
     * @throws IllegalArgumentException if the key manager or the trust manager is missing
     */
    public Certificates(
            KeyManager[] keys, TrustManager[] trust, Function<X509Certificate, Set<String>> names, Set<String> nodes) {
        this.trust = new Trust(first(trust, X509TrustManager.class), names, Set.copyOf(nodes));
        use(keys);
    }

    /**
     * Replaces this node's certificate and the trusted CA.
     *
     * @throws IllegalArgumentException if either is missing, in which case nothing is replaced
     */
    public void replaceBy(KeyManager[] nextKeys, TrustManager[] nextTrust) {
        X509TrustManager authority = first(nextTrust, X509TrustManager.class);
        use(nextKeys);
        trust.authority = authority;
    }

    private void use(KeyManager[] managers) {
        X509ExtendedKeyManager from = first(managers, X509ExtendedKeyManager.class);
        String alias = KEY_TYPES.stream()
                .map(type -> from.chooseEngineServerAlias(type, null, null))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no certificate with a private key was found"));
        keys.updateIdentityCredentials(from.getCertificateChain(alias), from.getPrivateKey(alias));
    }

    public NodeIdentity identity() {
        return new NodeIdentity(keys, trust);
    }

    private static <T> T first(Object[] managers, Class<T> type) {
        return Arrays.stream(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no " + type.getSimpleName() + " was found"));
    }

    private static final class Trust extends NodeTrust {
        /**
         * The {@code authType} that the JDK passes when it checks a server certificate in TLS 1.3. This constant is
         * also used for client certificates, because {@code checkServerTrusted} rejects the {@code authType} that the
         * JDK passes for them.
         */
        private static final String SERVER_IN_TLS_1_3 = "UNKNOWN";

        private volatile X509TrustManager authority;
        private final Function<X509Certificate, Set<String>> names;
        private final Set<String> nodes;

        Trust(X509TrustManager authority, Function<X509Certificate, Set<String>> names, Set<String> nodes) {
            this.authority = authority;
            this.names = names;
            this.nodes = nodes;
        }

        /**
         * Checks every chain as a server certificate, because a node uses one certificate as both client and server.
         */
        @Override
        void check(X509Certificate[] chain) throws CertificateException {
            authority.checkServerTrusted(chain, SERVER_IN_TLS_1_3);
            Set<String> found = names.apply(chain[0]);
            if (found.stream().noneMatch(nodes::contains)) {
                throw new CertificateException(
                        "the peer's certificate is issued to " + found + ", which matches none of the nodes " + nodes);
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return authority.getAcceptedIssuers();
        }
    }
}
