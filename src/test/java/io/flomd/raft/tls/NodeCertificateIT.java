package io.flomd.raft.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.network.RunningProcess;
import io.flomd.testing.SystemRequirements;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses OpenSSL to check the certificate that a node creates for itself. */
@Tag("system")
@Tag("together")
class NodeCertificateIT {
    @Test
    void opensslAcceptsSelfSignedNodeCertificate(@TempDir Path folder) throws Exception {
        SystemRequirements.requirePrograms("openssl");
        X509Certificate certificate = SharedSecretTest.chain(SharedSecret.identity("n1", "correct horse battery"))[0];
        String pem = folder.resolve("node.pem").toString();
        Files.writeString(
                Path.of(pem),
                "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder().encodeToString(certificate.getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        try (RunningProcess openssl =
                RunningProcess.start("openssl", List.of("openssl", "verify", "-x509_strict", "-CAfile", pem, pem))) {
            assertThat(openssl.awaitEnd(Duration.ofMinutes(1)))
                    .as(openssl.text())
                    .isZero();
        }
    }
}
