package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.config.settings.StartException;
import io.flomd.config.settings.TlsProperties;
import io.flomd.observability.Meters;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ServerTlsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();
    private ReloadingTls<SslContext> tls;

    @AfterEach
    void stop() {
        if (tls != null) {
            tls.close();
        }
    }

    private ReloadingTls<SslContext> start(TlsProperties properties) {
        return start(properties, Clock.systemUTC());
    }

    private ReloadingTls<SslContext> start(TlsProperties properties, Clock clock) {
        properties.check();
        tls = ListenerConfiguration.serverTls(properties, bundles, new Meters(registry), clock);
        return tls;
    }

    private static TlsProperties of(TlsFiles files) {
        return new TlsProperties(
                files.certificate().toString(),
                files.privateKey().toString(),
                files.caCertificate().toString(),
                false,
                "",
                "need",
                Duration.ofMillis(100),
                List.of());
    }

    @Test
    void reloadsChangedCertificateFilesOnlyIfTheyAreValid(CapturedOutput output) throws IOException {
        TestAuthority authority = new TestAuthority(folder);
        TlsFiles files = authority.files("one");
        TlsFiles next = authority.files("two");
        ReloadingTls<SslContext> shown = start(of(files));
        SslContext first = shown.context();
        assertThat(shown.names().commonName()).isEqualTo("one");
        assertThat(registry.get("flom.tls.certificate.expiry").gauge().value())
                .isEqualTo(shown.status().expiry().getEpochSecond());

        // Replace the file atomically, because a partly written file would count as an extra failed reload.
        Path broken = Files.writeString(folder.resolve("broken"), "broken");
        Files.move(broken, files.certificate(), StandardCopyOption.ATOMIC_MOVE);
        await().atMost(PATIENCE).until(() -> reloads("failed") == 1);
        assertThat(shown.context()).isSameAs(first);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output)
                        .contains("keeping the old one")
                        .contains(files.certificate() + " contains no PEM certificate"));

        Files.delete(files.certificate());
        await().atMost(PATIENCE).until(() -> reloads("failed") == 2);
        assertThat(shown.context()).isSameAs(first);

        Files.copy(next.privateKey(), files.privateKey(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.certificate(), files.certificate());
        await().atMost(PATIENCE).until(() -> "two".equals(shown.names().commonName()));
        await().atMost(PATIENCE).until(() -> reloads("replaced") == 1);
        assertThat(shown.context()).isNotSameAs(first);
    }

    @Test
    void reloadsUpdatedSslBundle() {
        TestAuthority authority = new TestAuthority(folder);
        bundles.registerBundle("locks", bundle(authority.files("one")));
        ReloadingTls<SslContext> shown =
                start(new TlsProperties("", "", "", false, "locks", "need", Duration.ofSeconds(5), List.of()));
        assertThat(shown.names().commonName()).isEqualTo("one");
        bundles.updateBundle("locks", bundle(authority.files("two")));
        assertThat(shown.names().commonName()).isEqualTo("two");
        bundles.updateBundle("locks", SslBundle.of(new PemSslStoreBundle((PemSslStoreDetails) null, null)));
        assertThat(shown.names().commonName()).isEqualTo("two");
        assertThat(reloads("failed")).isEqualTo(1);
    }

    @Test
    void usesNewCertificateWhenSslBundleIsReplacedDuringStartup() {
        TestAuthority authority = new TestAuthority(folder);
        SslBundle next = bundle(authority.files("two"));
        SslBundle first = bundle(authority.files("one"));
        bundles.registerBundle("locks", new SslBundle() {
            @Override
            public SslStoreBundle getStores() {
                // Replace the SSL bundle while the server is still reading the previous bundle.
                bundles.updateBundle("locks", next);
                return first.getStores();
            }

            @Override
            public SslBundleKey getKey() {
                return first.getKey();
            }

            @Override
            public SslOptions getOptions() {
                return first.getOptions();
            }

            @Override
            public String getProtocol() {
                return first.getProtocol();
            }

            @Override
            public SslManagerBundle getManagers() {
                return first.getManagers();
            }
        });
        ReloadingTls<SslContext> shown =
                start(new TlsProperties("", "", "", false, "locks", "need", Duration.ofSeconds(5), List.of()));
        await().atMost(PATIENCE).until(() -> "two".equals(shown.names().commonName()));
    }

    static SslBundle bundle(TlsFiles files) {
        return SslBundle.of(new PemSslStoreBundle(
                PemSslStoreDetails.forCertificate("file:" + files.certificate())
                        .withPrivateKey("file:" + files.privateKey()),
                PemSslStoreDetails.forCertificate("file:" + files.caCertificate())));
    }

    @Test
    void logsWhenCertificateExpiresSoonOrHasExpired(CapturedOutput output) {
        TlsFiles files = new TestAuthority(folder).files("one");
        start(of(files));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output).contains("the TLS certificate of one expires at"));
        tls.close();
        start(of(files), Clock.fixed(Instant.now().plus(Duration.ofDays(9)), ZoneOffset.UTC));
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(output).contains("expired at"));
    }

    @Test
    void stillWarnsAboutCertificateExpiryAfterClockIsSetBack(CapturedOutput output) {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now().plus(Duration.ofDays(3_650)));
        InstantSource clock = now::get;
        start(of(new TestAuthority(folder).files("one")), clock.withZone(ZoneOffset.UTC));
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(output).contains("expired at"));
        now.set(Instant.now());
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output).contains("the TLS certificate of one expires at"));
    }

    @Test
    void refusesToStartWhenCertificateFileOrSslBundleIsMissing() {
        TlsFiles files = new TestAuthority(folder).files("one");
        TlsFiles absent = new TlsFiles(folder.resolve("absent"), files.privateKey(), files.caCertificate());
        assertThatThrownBy(() -> start(of(absent)))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("absent cannot be read");
        assertThatThrownBy(() ->
                        start(new TlsProperties("", "", "", false, "locks", "need", Duration.ofSeconds(5), List.of())))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("flom.tls.bundle = locks: no such bundle");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            c | '' | '' | false | '' | need | private-key is missing
            '' | k | '' | false | '' | need | certificate is missing
            c | k | '' | false | '' | need | ca-certificate is missing
            c | k | a | false | b | need | use either the bundle or the files
            '' | '' | '' | true | '' | need | flom.tls.check-peer-id = true requires client certificates
            c | k | a | true | '' | none | flom.tls.check-peer-id = true requires client certificates
            c | k | a | true | '' | need | -
            '' | '' | '' | true | b | need | -
            '' | '' | '' | false | '' | none | -
            """)
    void rejectsIncompleteOrContradictoryTlsSettings(
            String certificate, String key, String ca, boolean check, String bundle, String auth, String problem) {
        TlsProperties properties =
                new TlsProperties(certificate, key, ca, check, bundle, auth, Duration.ofSeconds(5), List.of());
        if (problem == null) {
            properties.check();
        } else {
            assertThatThrownBy(properties::check).hasMessageContaining(problem);
        }
    }

    @Test
    void refusesBundleWithoutTruststoreIfClientsNeedCertificates() {
        SslStoreBundle stores = bundle(new TestAuthority(folder).files("one")).getStores();
        bundles.registerBundle("locks", SslBundle.of(SslStoreBundle.of(stores.getKeyStore(), null, null)));
        assertThatThrownBy(() ->
                        start(new TlsProperties("", "", "", false, "locks", "need", Duration.ofSeconds(5), List.of())))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the bundle has no truststore");
    }

    @Test
    void appliesProtocolsAndCiphersOfBundle() {
        SslStoreBundle stores = bundle(new TestAuthority(folder).files("one")).getStores();
        bundles.registerBundle(
                "locks",
                SslBundle.of(
                        stores, SslBundleKey.NONE, SslOptions.of(Set.of("TLS_AES_256_GCM_SHA384"), Set.of("TLSv1.3"))));
        SSLEngine engine = start(
                        new TlsProperties("", "", "", false, "locks", "need", Duration.ofSeconds(5), List.of()))
                .context()
                .newEngine(ByteBufAllocator.DEFAULT);
        assertThat(engine.getEnabledProtocols()).containsExactly("TLSv1.3");
        assertThat(engine.getEnabledCipherSuites()).containsExactly("TLS_AES_256_GCM_SHA384");
    }

    private double reloads(String outcome) {
        return registry.get("flom.tls.reloads")
                .tag("outcome", outcome)
                .counter()
                .count();
    }
}
