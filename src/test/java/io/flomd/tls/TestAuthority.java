package io.flomd.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.UnaryOperator;

/** A certificate authority that signs test certificates and writes them to files. */
public final class TestAuthority {
    private final Path folder;
    private final X509Bundle root;
    private int written;

    /**
     * Creates an authority with a new root certificate.
     *
     * @param folder the directory for the files
     */
    public TestAuthority(Path folder) {
        this.folder = folder;
        this.root = build(valid(new CertificateBuilder().subject("CN=Test authority"))
                .setIsCertificateAuthority(true)
                .ecp256());
    }

    /** Creates the TLS files for a peer whose certificate has the given common name. */
    public TlsFiles files(String commonName) {
        return files(certificate -> certificate.subject("CN=" + commonName));
    }

    /**
     * Creates the TLS files for a peer with a customized certificate. By default, the certificate is valid from
     * yesterday until tomorrow.
     */
    public TlsFiles files(UnaryOperator<CertificateBuilder> certificate) {
        X509Bundle bundle = sign(certificate);
        written++;
        return new TlsFiles(
                write("cert" + written + ".pem", bundle.getCertificatePathPEM()),
                write("key" + written + ".pem", bundle.getPrivateKeyPEM()),
                write("ca" + written + ".pem", root.getCertificatePEM()));
    }

    /** Returns TLS files with the certificate and key from {@code own} and the CA certificate from {@code other}. */
    public static TlsFiles believing(TlsFiles own, TlsFiles other) {
        return new TlsFiles(own.certificate(), own.privateKey(), other.caCertificate());
    }

    /** Signs a customized certificate. */
    X509Bundle sign(UnaryOperator<CertificateBuilder> certificate) {
        try {
            return certificate
                    .apply(valid(new CertificateBuilder().subject("CN=somebody").ecp256()))
                    .buildIssuedBy(root);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static CertificateBuilder valid(CertificateBuilder certificate) {
        Instant now = Instant.now();
        return certificate.notBefore(now.minus(Duration.ofDays(1))).notAfter(now.plus(Duration.ofDays(1)));
    }

    private static X509Bundle build(CertificateBuilder certificate) {
        try {
            return certificate.buildSelfSigned();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private Path write(String name, String text) {
        try {
            return Files.writeString(folder.resolve(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
