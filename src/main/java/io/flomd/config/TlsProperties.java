package io.flomd.config;

import io.flomd.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * TLS on every TCP connection of the lock listener: section [TLS] of flom.conf. It is on if the three files or a bundle
 * are set.
 *
 * @param certificate PEM file with the certificate of this server, followed by any intermediate certificates.
 * @param privateKey PEM file with the key of the certificate, in PKCS#8, PKCS#1 or SEC 1, without a pass phrase.
 * @param caCertificate PEM file with the authorities of the clients' certificates.
 * @param checkPeerId Whether the machine id of a client must be the common name of its certificate.
 * @param bundle Name of an SSL bundle of Spring to use instead of the three files.
 * @param clientAuth Whether clients need a certificate.
 * @param reloadInterval How often the service checks the three files; new connections use changed ones.
 */
@ConfigurationProperties("flom.tls")
public record TlsProperties(
        @DefaultValue("") @AllowedText(TextRule.FILE) String certificate,
        @DefaultValue("") @AllowedText(TextRule.FILE) String privateKey,
        @DefaultValue("") @AllowedText(TextRule.FILE) String caCertificate,
        @DefaultValue("false") boolean checkPeerId,
        @DefaultValue("") @AllowedText(TextRule.BUNDLE) String bundle,

        @DefaultValue("need") @AllowedText(TextRule.CLIENT_AUTH)
        String clientAuth,

        @DefaultValue("5s") @DurationMin(millis = 100) @DurationMax(hours = 1)
        Duration reloadInterval) {
    boolean isOn() {
        return !bundle.isEmpty() || files() != null;
    }

    boolean needsClientCertificate() {
        return clientAuth.equals("need");
    }

    /** Returns the three files; null if they are not set. */
    @Nullable
    TlsFiles files() {
        return certificate.isEmpty() || privateKey.isEmpty() || caCertificate.isEmpty()
                ? null
                : new TlsFiles(Path.of(certificate), Path.of(privateKey), Path.of(caCertificate));
    }

    /**
     * Checks the settings against each other.
     *
     * @throws StartException if they contradict each other
     */
    void check() {
        boolean any = !certificate.isEmpty() || !privateKey.isEmpty() || !caCertificate.isEmpty();
        if (any && files() == null) {
            throw new StartException("flom.tls: "
                    + (certificate.isEmpty() ? "certificate" : privateKey.isEmpty() ? "private-key" : "ca-certificate")
                    + " is missing; allowed are all of certificate, private-key and ca-certificate, or none of them");
        }
        if (any && !bundle.isEmpty()) {
            throw new StartException("flom.tls.bundle = " + bundle
                    + " and the files of flom.tls.certificate, private-key and ca-certificate; allowed is one of both");
        }
        if (checkPeerId && !(isOn() && needsClientCertificate())) {
            throw new StartException("flom.tls.check-peer-id = true needs certificates of clients; allowed is false,"
                    + " or TLS with flom.tls.client-auth = need");
        }
    }
}
