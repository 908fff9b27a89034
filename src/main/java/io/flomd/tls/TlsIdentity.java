package io.flomd.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Certificate chain, private key and trusted authorities of this peer, loaded from {@link TlsFiles}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param chain the certificate chain, starting with this peer's own certificate
 * @param authorities authorities whose certificates are accepted from peers
 */
public record TlsIdentity(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /** The supported TLS versions. Older versions are insecure. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private static final char[] NO_PASS_PHRASE = {};
    private static final byte[] SAMPLE = {1, 2, 3};

    public TlsIdentity {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    /** Reads the files. The key must belong to the certificate. */
    public static TlsIdentity load(TlsFiles files) throws TlsFileException {
        return load(files, true);
    }

    /** Loads the files. The authorities are read only if {@code trustsPeers} is true. */
    public static TlsIdentity load(TlsFiles files, boolean trustsPeers) throws TlsFileException {
        List<X509Certificate> chain = PemFile.certificates(files.certificate(), TlsFileException.Role.CERTIFICATE);
        PrivateKey key = PemFile.privateKey(files.privateKey());
        List<X509Certificate> authorities = trustsPeers ? authoritiesIn(files.caCertificate()) : List.of();
        if (!belongTogether(chain.get(0).getPublicKey(), key)) {
            throw new TlsFileException(
                    TlsFileException.Role.PRIVATE_KEY,
                    "the key in " + files.privateKey() + " does not match the certificate in " + files.certificate(),
                    null);
        }
        return new TlsIdentity(chain, key, authorities);
    }

    /** Checks a key pair by signing with one key and verifying with the other. */
    private static boolean belongTogether(PublicKey publicKey, PrivateKey privateKey) {
        String algorithm = switch (privateKey.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> privateKey.getAlgorithm();
        };
        try {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(privateKey);
            signer.update(SAMPLE);
            byte[] signature = signer.sign();
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(publicKey);
            verifier.update(SAMPLE);
            return verifier.verify(signature);
        } catch (GeneralSecurityException differentKinds) {
            return false;
        }
    }

    public PeerNames names() {
        return PeerNames.of(chain.get(0));
    }

    /** Returns the earliest expiry time of any certificate in the chain. */
    public Instant expiry() {
        return chain.stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    public KeyManagerFactory keyManagers() {
        try {
            KeyStore store = emptyStore();
            store.setKeyEntry("flom", key, NO_PASS_PHRASE, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASS_PHRASE);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot add the key to a key store: " + e.getMessage(), e);
        }
    }

    public static List<X509Certificate> authoritiesIn(Path file) throws TlsFileException {
        return PemFile.certificates(file, TlsFileException.Role.CA_CERTIFICATE);
    }

    /** Returns the authorities that this JVM trusts by default. */
    public static List<X509Certificate> defaultAuthorities() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            return List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot read the default trust store: " + e.getMessage(), e);
        }
    }

    public TrustManagerFactory trustManagers() {
        return trusting(authorities);
    }

    public static TrustManagerFactory trusting(List<X509Certificate> authorities) {
        try {
            KeyStore store = emptyStore();
            for (int i = 0; i < authorities.size(); i++) {
                store.setCertificateEntry("ca" + i, authorities.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot add the certificate to a key store: " + e.getMessage(), e);
        }
    }

    /**
     * Creates an in-memory key store. The type is JKS, because PKCS12 encrypts keys with thousands of iterations, which
     * would slow down every client connection.
     */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
