package io.flomd.spring;

import io.flomd.client.ClientTls;
import io.flomd.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/**
 * Resolves a Spring SSL bundle to the paths of its PEM files. The client reads the files again for each connection, so
 * certificates can be rotated.
 */
final class BundleFiles {
    private BundleFiles() {}

    /**
     * Returns TLS settings that use the bundle's files and verify the host name.
     *
     * @throws IllegalArgumentException if the bundle does not exist or does not consist of files
     */
    static ClientTls tls(String bundle, Environment environment, ResourceLoader loader) {
        String prefix = "spring.ssl.bundle.pem." + bundle;
        PemSslBundleProperties pem = Binder.get(environment)
                .bind(prefix, PemSslBundleProperties.class)
                .orElseThrow(() -> new IllegalArgumentException(FlomClientProperties.PREFIX + ".tls-bundle '" + bundle
                        + "': " + prefix + " is not defined; the client supports only PEM bundles"));
        if (pem.getOptions().getCiphers() != null || pem.getOptions().getEnabledProtocols() != null) {
            throw new IllegalArgumentException(
                    prefix + ".options would have no effect on the lock client; give it a bundle without options");
        }
        return ClientTls.of(new TlsFiles(
                        file(
                                loader,
                                prefix + ".keystore.certificate",
                                pem.getKeystore().getCertificate()),
                        file(
                                loader,
                                prefix + ".keystore.private-key",
                                pem.getKeystore().getPrivateKey()),
                        file(
                                loader,
                                prefix + ".truststore.certificate",
                                pem.getTruststore().getCertificate())))
                .checkingHostName();
    }

    private static Path file(ResourceLoader loader, String key, @Nullable String location) {
        if (location == null || location.isBlank() || location.startsWith("-----")) {
            throw new IllegalArgumentException(
                    key + (location == null || location.isBlank() ? " is missing" : " has inline content")
                            + "; it must be the path of a PEM file, for example file:/etc/tls/tls.crt");
        }
        try {
            return loader.getResource(location.contains(":") ? location : "file:" + location)
                    .getFile()
                    .toPath();
        } catch (IOException e) {
            throw new IllegalArgumentException(key + " '" + location + "' is not a file: " + e.getMessage(), e);
        }
    }
}
