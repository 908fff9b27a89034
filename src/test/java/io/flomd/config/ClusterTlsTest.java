package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.config.settings.ClusterProperties;
import io.flomd.config.settings.StartException;
import io.flomd.observability.Meters;
import io.flomd.raft.tls.Certificates;
import io.flomd.tls.TestAuthority;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ClusterTlsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
    private TestAuthority authority;
    private ReloadingTls<Certificates> tls;

    @BeforeEach
    void makeAuthority(@TempDir Path folder) {
        authority = new TestAuthority(folder);
    }

    @AfterEach
    void stop() {
        if (tls != null) {
            tls.close();
        }
    }

    private ReloadingTls<Certificates> start() {
        ClusterProperties cluster = ClusterPropertiesTest.node("127.0.0.1", "", "nodes");
        tls = ClusterNode.tls(cluster, bundles, new Meters(registry));
        return tls;
    }

    private String shown() {
        String alias =
                Objects.requireNonNull(tls.context().identity().keys().chooseEngineServerAlias("EC", null, null));
        return Objects.requireNonNull(tls.context().identity().keys().getCertificateChain(alias))[0]
                .getSubjectX500Principal()
                .getName();
    }

    @Test
    void reloadsUpdatedSslBundleOnlyIfItIsValid(CapturedOutput output) {
        bundles.registerBundle("nodes", ServerTlsTest.bundle(authority.files("n1")));
        start();
        assertThat(shown()).isEqualTo("CN=n1");
        assertThat(registry.get("flom.cluster.tls.certificate.expiry").gauge().value())
                .isEqualTo(tls.status().expiry().getEpochSecond());

        bundles.updateBundle("nodes", ServerTlsTest.bundle(authority.files("n1-again")));
        assertThat(shown()).isEqualTo("CN=n1-again");
        assertThat(tls.status().certificate()).isEqualTo("n1-again");
        assertThat(reloads("replaced")).isEqualTo(1);

        bundles.updateBundle("nodes", SslBundle.of(new PemSslStoreBundle((PemSslStoreDetails) null, null)));
        assertThat(shown()).isEqualTo("CN=n1-again");
        assertThat(reloads("failed")).isEqualTo(1);
        assertThat(output).contains("keeping the old one: the bundle has no certificate with a private key");
    }

    @Test
    void warnsWhenCertificateExpiresSoon(CapturedOutput output) {
        bundles.registerBundle("nodes", ServerTlsTest.bundle(authority.files("n1")));
        start();
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(output).contains("the cluster certificate of n1 expires at"));
    }

    @Test
    void failsToStartWhenSslBundleIsMissingOrHasNoCertificate() {
        assertThatThrownBy(this::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("flom.cluster.bundle = nodes: no such bundle");
        bundles.registerBundle("nodes", SslBundle.of(new PemSslStoreBundle((PemSslStoreDetails) null, null)));
        assertThatThrownBy(this::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("flom.cluster.bundle = nodes: the bundle has no certificate with a private key");
    }

    private double reloads(String outcome) {
        return registry.get("flom.cluster.tls.reloads")
                .tag("outcome", outcome)
                .counter()
                .count();
    }
}
