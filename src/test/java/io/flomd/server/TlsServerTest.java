package io.flomd.server;

import static io.flomd.server.TestClient.lockMessage;
import static io.flomd.server.TestClient.unlockMessage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.flomd.access.AccessRules;
import io.flomd.engine.EngineClock;
import io.flomd.testing.MostlyWaits;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsClient;
import io.flomd.tls.TlsFiles;
import io.flomd.tls.TlsIdentity;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server with valid and invalid TLS clients. */
@MostlyWaits
class TlsServerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SHUTDOWN = TestClient.HEADER
            + "<msg level=\"3\" verb=\"5\" step=\"8\"><session peerid=\"x\"/><shutdown immediate=\"1\"/></msg>";

    @TempDir
    private Path folder;

    @TempDir
    private Path otherFolder;

    private final AtomicReference<SslContext> context = new AtomicReference<>();
    private TestAuthority authority;
    private TlsFiles good;
    private TestServer server;

    @BeforeEach
    void start() throws Exception {
        authority = new TestAuthority(folder);
        good = authority.files("machine-7");
        use(authority.files("server"), true);
        server = start(false, Duration.ofSeconds(10));
    }

    private void use(TlsFiles files, boolean clientAuth) throws Exception {
        TlsIdentity identity = TlsIdentity.load(files);
        context.set(ServerSettings.Tls.of(identity.keyManagers(), identity.trustManagers(), clientAuth));
    }

    private TestServer start(boolean checkPeerId, Duration firstMessageTimeout) {
        ServerSettings plain = TestServer.settings(
                "127.0.0.1", "", new ServerSettings.Keepalive(60, 10, 6), 1000, firstMessageTimeout);
        return new TestServer(
                TestServer.withTls(plain, new ServerSettings.Tls(context::get, checkPeerId, false)), EngineClock.WALL);
    }

    private void restart(boolean checkPeerId, Duration firstMessageTimeout) {
        server.close();
        server = start(checkPeerId, firstMessageTimeout);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private TlsClient connect(TlsFiles files, String... protocols) {
        return new TlsClient(server.address(), files, true, protocols);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void servesLocksOverTls12AndTls13(String version) throws Exception {
        try (TlsClient client = connect(good, version)) {
            assertThat(client.send(lockMessage("r", 5, true)).receive()).contains("rc=\"0\"");
            assertThat(client.socket.getSession().getProtocol()).isEqualTo(version);
            assertThat(server.view().resources()).hasSize(1);
            client.send(unlockMessage("r"));
            awaitHolders(0);
        }
        assertThat(server.violations()).isEmpty();
    }

    @Test
    void sendsCommonNameOfServerCertificateAsPeerId() throws Exception {
        server.close();
        server = new TestServer(
                TestServer.withTls(TestServer.settings("127.0.0.1"), new ServerSettings.Tls(context::get, false, true)),
                EngineClock.WALL);
        try (TlsClient before = connect(good)) {
            assertThat(before.send(lockMessage("a", 5, true)).receive()).contains("peerid=\"server\"");
            use(authority.files("renewed"), true);
            try (TlsClient after = connect(good)) {
                assertThat(after.send(lockMessage("b", 5, true)).receive()).contains("peerid=\"renewed\"");
            }
            assertThat(before.send(lockMessage("c", 5, true)).receive()).contains("peerid=\"server\"");
            use(authority.files(certificate -> certificate.subject("O=nobody")), true);
            try (TlsClient nameless = connect(good)) {
                assertThat(nameless.send(lockMessage("d", 5, true)).receive())
                        .contains("peerid=\"" + TestServer.PEER_ID + "\"");
            }
        }
    }

    @Test
    void storesClientCertificatePrincipalInSession() throws Exception {
        try (TlsClient client = connect(good)) {
            client.send(lockMessage("r", 5, true)).receive();
            assertThat(server.engine
                            .view(io.flomd.table.model.ViewQuery.all(10))
                            .sessions()
                            .values())
                    .extracting("principal")
                    .containsExactly("machine-7");
        }
    }

    @Test
    void handlesSeveralMessagesInOneTlsRecord() throws Exception {
        try (TlsClient client = connect(good)) {
            client.send(lockMessage("a", 5, true) + lockMessage("b", 5, true) + lockMessage("c", 5, true));
            for (int i = 0; i < 3; i++) {
                assertThat(client.receive()).contains("rc=\"0\"");
            }
        }
    }

    @Test
    void reassemblesMessageSplitOverManyTlsRecords() throws Exception {
        try (TlsClient client = connect(good)) {
            for (char part : lockMessage("r", 5, true).toCharArray()) {
                client.send(String.valueOf(part));
            }
            assertThat(client.receive()).contains("rc=\"0\"");
        }
    }

    @Test
    void releasesLocksWhenClientHalfClosesWithoutCloseNotify() throws Exception {
        // Imitate FLoM's clients, which half-close the TCP connection and then continue to read.
        try (TlsClient client = connect(good)) {
            client.send(lockMessage("r", 5, true)).receive();
            client.plain.shutdownOutput();
            assertThat(client.receive()).isEqualTo("<EOF>");
            awaitHolders(0);
        }
    }

    @Test
    void processesMessageEvenIfClientHalfClosesRightAfterSendingIt() throws Exception {
        server.close();
        server = new TestServer(
                TestServer.withTls(
                        TestServer.settings("127.0.0.1"), new ServerSettings.Tls(context::get, false, false)),
                AccessRules.of(List.of("deny what=shutdown")));
        int clients = 20;
        for (int i = 0; i < clients; i++) {
            try (TlsClient client = connect(good)) {
                client.shakeHands().send(SHUTDOWN);
                client.plain.shutdownOutput();
                assertThat(client.receive()).contains("rc=\"-14\"");
                assertThat(client.receive()).isEqualTo("<EOF>");
            }
        }
        assertThat(server.seen).filteredOn("shutdown message ignored"::equals).hasSize(clients);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void releasesLocksWhenClientSendsCloseNotify(String version) throws Exception {
        try (TlsClient client = connect(good, version)) {
            client.send(lockMessage("r", 5, true)).receive();
            client.socket.shutdownOutput();
            assertThat(client.receive()).isEqualTo("<EOF>");
            awaitHolders(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.3", "TLSv1.2"})
    void deliversErrorResponseToInvalidRequestBeforeClosingConnection(String version) throws Exception {
        try (TlsClient client = connect(good, version)) {
            assertThat(client.send(lockMessage("_", 5, true)).receive()).contains("rc=\"-14\"");
            assertThat(client.receive()).isEqualTo("<EOF>");
        }
    }

    @Test
    void rejectsAndCountsUntrustedCertificates() throws Exception {
        Instant now = Instant.now();
        TlsFiles stranger = TestAuthority.believing(new TestAuthority(otherFolder).files("machine-7"), good);
        TlsFiles expired = authority.files(
                certificate -> certificate.notBefore(now.minusSeconds(90)).notAfter(now.minusSeconds(60)));
        TlsFiles early = authority.files(
                certificate -> certificate.notBefore(now.plusSeconds(3600)).notAfter(now.plusSeconds(7200)));
        int refused = 0;
        for (TlsFiles bad : new TlsFiles[] {stranger, expired, early}) {
            for (String version : new String[] {"TLSv1.3", "TLSv1.2"}) {
                try (TlsClient client = connect(bad, version)) {
                    assertRefused(client);
                }
                awaitRejections("TLS_HANDSHAKE", ++refused);
            }
        }
        try (TlsClient client = new TlsClient(server.address(), good, false)) {
            assertRefused(client);
        }
        awaitRejections("TLS_HANDSHAKE", ++refused);
        assertServes();
    }

    @Test
    void acceptsClientWithoutCertificateWhenClientAuthIsOff() throws Exception {
        use(authority.files("server"), false);
        try (TlsClient client = new TlsClient(server.address(), good, false)) {
            assertThat(client.send(lockMessage("r", 5, true)).receive()).contains("rc=\"0\"");
        }
    }

    @Test
    void rejectsRenegotiationByClient() throws Exception {
        try (TlsClient client = connect(good, "TLSv1.2")) {
            client.send(lockMessage("r", 5, true)).receive();
            client.socket.startHandshake();
            assertThatThrownBy(() -> client.send(lockMessage("s", 5, true)).receive())
                    .isInstanceOf(IOException.class);
            awaitHolders(0);
        }
        assertServes();
    }

    @Test
    void rejectsOldTlsVersions() throws Exception {
        try (TlsClient client = connect(good)) {
            client.socket.setEnabledProtocols(new String[] {"TLSv1.1"});
            assertThatThrownBy(client::shakeHands).isInstanceOf(IOException.class);
        }
        assertServes();
    }

    @Test
    void sendsAlertToPlaintextClientAndClosesConnection() throws Exception {
        try (TestClient client = server.connect()) {
            client.send(lockMessage("r", 5, true));
            // Expect a TLS 1.2 alert record with level 2 (fatal) and description 10 (unexpected message).
            assertThat(client.socket.getInputStream().readNBytes(7)).containsExactly(21, 3, 3, 0, 2, 2, 10);
            assertThat(client.isClosedByPeer()).isTrue();
        }
        awaitRejections("TLS_HANDSHAKE", 1);
    }

    @Test
    void plaintextServerDisconnectsTlsClient() throws Exception {
        try (TestServer plain = new TestServer();
                TlsClient client = new TlsClient(plain.address(), good, true)) {
            assertThatThrownBy(client::shakeHands).isInstanceOf(IOException.class);
            await().atMost(TIMEOUT).until(() -> plain.violations().size() == 1);
        }
    }

    @Test
    void closesConnectionWhenHandshakeTimesOut() throws Exception {
        restart(false, Duration.ofMillis(200));
        try (TestClient silent = server.connect();
                TestClient half = server.connect()) {
            half.send(new byte[] {22, 3, 1, 1, 0, 1, 0});
            assertThat(silent.isClosedByPeer()).isTrue();
            assertThat(half.isClosedByPeer()).isTrue();
        }
        awaitRejections("TLS_HANDSHAKE_TIMEOUT", 2);
    }

    /** The test retries, because on a busy machine the TLS handshake alone may exceed the timeout. */
    @Test
    void disconnectsClientThatStaysSilentAfterHandshake() {
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            restart(false, Duration.ofMillis(500));
            try (TlsClient client = connect(good)) {
                client.shakeHands();
                assertThat(client.receive()).isEqualTo("<EOF>");
            }
            assertThat(server.violations()).containsExactly("offence FIRST_MESSAGE_TIMEOUT");
        });
    }

    @Test
    void disconnectsClientWhenPeerIdDoesNotMatchCertificate() throws Exception {
        restart(true, Duration.ofSeconds(10));
        try (TlsClient client = connect(authority.files("x"))) {
            assertThat(client.send(lockMessage("r", 5, true)).receive()).contains("rc=\"0\"");
        }
        assertThat(server.violations()).isEmpty();
        try (TlsClient client = connect(good)) {
            assertThat(client.send(lockMessage("r", 5, true)).receive()).isEqualTo("<EOF>");
        }
        try (TlsClient client = connect(authority.files(certificate -> certificate.subject("O=x")))) {
            assertThat(client.send(lockMessage("r", 5, true)).receive()).isEqualTo("<EOF>");
        }
        try (TlsClient client = connect(authority.files("x"))) {
            String anonymous = lockMessage("r", 5, true).replace("<session peerid=\"x\"/>", "");
            assertThat(client.send(anonymous).receive()).isEqualTo("<EOF>");
        }
        try (TlsClient client = connect(good)) {
            assertThat(client.send(SHUTDOWN).receive()).isEqualTo("<EOF>");
        }
        assertThat(server.violations()).hasSize(4).containsOnly("offence PEER_ID_MISMATCH");
        assertThat(server.seen).noneMatch(text -> text.startsWith("shut down"));
    }

    @Test
    void replacedCertificateAppliesOnlyToNewConnections() throws Exception {
        try (TlsClient old = connect(good)) {
            old.send(lockMessage("r", 5, true)).receive();
            TestAuthority other = new TestAuthority(otherFolder);
            use(other.files("other"), true);
            assertThat(old.send(lockMessage("s", 5, true)).receive()).contains("rc=\"0\"");
            try (TlsClient client = connect(good)) {
                assertThatThrownBy(client::shakeHands).isInstanceOf(IOException.class);
            }
            try (TlsClient client = connect(other.files("machine-8"))) {
                assertThat(client.send(lockMessage("t", 5, true)).receive()).contains("rc=\"0\"");
            }
        }
    }

    @Test
    void disconnectsOnlyTheClientThatSendsInvalidTlsRecord() throws Exception {
        try (TlsClient client = connect(good);
                TlsClient other = connect(good)) {
            other.send(lockMessage("s", 5, true)).receive();
            client.send(lockMessage("r", 5, true)).receive();
            client.plain.getOutputStream().write("garbage that is no record".getBytes(StandardCharsets.US_ASCII));
            awaitHolders(1);
            assertThat(other.send(lockMessage("t", 5, true)).receive()).contains("rc=\"0\"");
        }
        assertThat(server.seen).noneMatch(text -> text.equals("lost FAILED") || text.startsWith("broken"));
    }

    @Test
    void doesNotLeakConnectionsWhenClientsAbortHandshakes() throws Exception {
        byte[] hello = Files.readAllBytes(good.certificate());
        for (int i = 0; i < 200; i++) {
            try (TestClient client = server.connect()) {
                client.send(i % 2 == 0 ? new byte[] {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3} : hello);
            }
        }
        await().atMost(TIMEOUT).until(() -> server.server.open.get() == 0);
        assertServes();
        assertThat(server.seen).noneMatch(text -> text.equals("lost FAILED") || text.startsWith("broken"));
    }

    private void awaitHolders(int count) {
        await().atMost(TIMEOUT)
                .until(() -> server.view().resources().stream()
                                .mapToInt(resource -> resource.holders().size())
                                .sum()
                        == count);
    }

    private void assertServes() throws IOException {
        try (TlsClient client = connect(good)) {
            assertThat(client.send(lockMessage("served", 5, true)).receive()).contains("rc=\"0\"");
        }
    }

    /** Checks that the server rejects the client. With TLS 1.3, the client notices that only on its first read. */
    private static void assertRefused(TlsClient client) {
        assertThatThrownBy(() -> {
                    client.shakeHands();
                    String answer = client.send(lockMessage("r", 5, true)).receive();
                    throw new IOException(answer);
                })
                .isInstanceOf(IOException.class)
                .hasMessageNotContaining("rc=");
    }

    private void awaitRejections(String reason, int count) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(server.seen)
                        .filteredOn(text -> text.equals("rejected " + reason))
                        .hasSize(count));
    }
}
