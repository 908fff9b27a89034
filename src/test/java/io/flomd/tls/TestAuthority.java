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

    /** Creates files of a peer whose certificate has this common name. */
    public TlsFiles files(String commonName) {
        return files(certificate -> certificate.subject("CN=" + commonName));
    }

    /** Creates files of a peer with a customized certificate. By default it is valid from yesterday until tomorrow. */
    public TlsFiles files(UnaryOperator<CertificateBuilder> certificate) {
        X509Bundle bundle = sign(certificate);
        written++;
        return new TlsFiles(
                write("cert" + written + ".pem", bundle.getCertificatePathPEM()),
                write("key" + written + ".pem", bundle.getPrivateKeyPEM()),
                write("ca" + written + ".pem", root.getCertificatePEM()));
    }

    /** Returns the certificate and key of one peer, combined with the trusted authority of another. */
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
