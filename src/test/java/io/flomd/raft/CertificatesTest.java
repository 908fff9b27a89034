package io.flomd.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.raft.tls.Certificates;
import io.flomd.tls.PeerNames;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.flomd.tls.TlsIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private TestAuthority earlier;
    private TestAuthority later;

    @BeforeEach
    void makeAuthorities() throws IOException {
        earlier = new TestAuthority(Files.createDirectory(folder.resolve("earlier")));
        later = new TestAuthority(Files.createDirectory(folder.resolve("later")));
    }

    private record Managers(KeyManager[] keys, TrustManager[] trust) {
        static Managers of(TlsFiles files) throws Exception {
            TlsIdentity identity = TlsIdentity.load(files);
            return new Managers(
                    identity.keyManagers().getKeyManagers(),
                    identity.trustManagers().getTrustManagers());
        }
    }

    private static Certificates certificates(TlsFiles files) throws Exception {
        Managers managers = Managers.of(files);
        return new Certificates(
                managers.keys,
                managers.trust,
                certificate -> Set.of(String.valueOf(PeerNames.of(certificate).commonName())),
                Set.of("n1", "n2"));
    }

    private static void replace(Certificates certificates, TlsFiles files) throws Exception {
        Managers managers = Managers.of(files);
        certificates.replaceBy(managers.keys, managers.trust);
    }

    private static String ask(StubNode node, SslContext tls) {
        try (NodeLink link = new NodeLink(node.address(), tls)) {
            return ask(link);
        }
    }

    private static String ask(NodeLink link) {
        return Utf8.decode(link.call(NodeMessages.CHANGE, Utf8.encode("?"), TIMEOUT));
    }

    @Test
    void usesRotatedCertificatesOnlyForNewConnections() throws Exception {
        Certificates called = certificates(earlier.files("n1"));
        Certificates caller = certificates(earlier.files("n2"));
        SslContext tls = caller.identity().forLinks();
        try (StubNode node = new StubNode("127.0.0.1", 0, called.identity(), "yes");
                NodeLink open = new NodeLink(node.address(), tls)) {
            assertThat(ask(open)).isEqualTo("yes");
            replace(called, later.files("n1"));
            assertThat(ask(open)).isEqualTo("yes");
            // Retry until a new connection is refused, because the caller can still resume its old TLS session for one
            // second.
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> ask(node, tls)).isInstanceOf(StatusRuntimeException.class));
            replace(caller, later.files("n2"));
            assertThat(ask(node, tls)).isEqualTo("yes");
        }
    }

    @Test
    void refusesCertificateIssuedToNonMember() throws Exception {
        SslContext stranger = certificates(earlier.files("n3")).identity().forLinks();
        try (StubNode node =
                new StubNode("127.0.0.1", 0, certificates(earlier.files("n1")).identity(), "yes")) {
            assertThatThrownBy(() -> ask(node, stranger)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    void keepsOldCertificatesWhenReplacementIsIncomplete() throws Exception {
        Certificates called = certificates(earlier.files("n1"));
        SslContext tls = certificates(earlier.files("n2")).identity().forLinks();
        Managers next = Managers.of(later.files("n1"));
        try (StubNode node = new StubNode("127.0.0.1", 0, called.identity(), "yes")) {
            assertThatThrownBy(() -> called.replaceBy(new KeyManager[0], next.trust))
                    .hasMessageContaining("no X509ExtendedKeyManager was found");
            assertThatThrownBy(() -> called.replaceBy(next.keys, new TrustManager[0]))
                    .hasMessageContaining("no X509TrustManager was found");
            assertThat(ask(node, tls)).isEqualTo("yes");
        }
    }
}
