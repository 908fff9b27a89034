package io.flomd.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.flomd.client.ClientObserver;
import io.flomd.client.ClientSettings;
import io.flomd.client.ClientTls;
import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.HeldLock;
import io.flomd.client.Keepalive;
import io.flomd.client.LockLoss;
import io.flomd.client.LockRequest;
import io.flomd.client.ServerAddress;
import io.flomd.client.transport.TcpTransport;
import io.flomd.engine.EngineClock;
import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.server.TlsTestServer;
import io.flomd.table.model.SessionInfo;
import io.flomd.table.model.ViewQuery;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import io.flomd.testing.SystemRequirements;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.flomd.wire.ReturnCode;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client over TLS, including its error messages. */
@MostlyWaits
class ClientTlsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @TempDir
    private Path otherFolder;

    private TestAuthority authority;
    private TlsFiles serverFiles;
    private TlsFiles good;

    @BeforeEach
    void certify() {
        authority = new TestAuthority(folder);
        serverFiles = authority.files(
                certificate -> certificate.subject("CN=" + TestServer.PEER_ID).addSanIpAddress("127.0.0.1"));
        good = authority.files("machine-7");
    }

    private static ClientSettings.Builder settings(int port) {
        return ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", port)).peerId("machine-7");
    }

    private static FlomClient client(TestServer server, ClientTls tls) {
        return new FlomClient(settings(server.address().getPort()).tls(tls).build());
    }

    private static Map<?, SessionInfo> sessions(TestServer server) {
        return server.engine.view(ViewQuery.all(1000)).sessions();
    }

    private static boolean isFree(TestServer server) {
        return server.view().resources().stream()
                .allMatch(resource -> resource.holders().isEmpty());
    }

    private static FlomException failure(TestServer server, ClientTls tls) {
        try (FlomClient client = client(server, tls)) {
            FlomException failure =
                    catchThrowableOfType(FlomException.class, () -> client.acquire(LockRequest.of("r")));
            assertThat(failure).isNotNull();
            await().atMost(PATIENCE).until(() -> sessions(server).isEmpty());
            assertThat(isFree(server)).isTrue();
            return failure;
        }
    }

    @Test
    void acquiresLockOverTlsWithPeerIdAndHostNameVerification() throws Exception {
        ClientTls tls = ClientTls.of(good).checkingPeerId().checkingHostName();
        try (TestServer server = TlsTestServer.start(serverFiles, true);
                FlomClient client = client(server, tls)) {
            HeldLock lock = client.acquire(LockRequest.of("r"));
            assertThat(lock.isHeld()).isTrue();
            assertThat(sessions(server).values()).extracting("principal").containsExactly("machine-7");
            lock.release();
            await().atMost(PATIENCE).until(() -> isFree(server));
            assertThat(client.acquire(LockRequest.of("s")).isHeld()).isTrue();
            assertThat(server.violations()).isEmpty();
        }
    }

    @Test
    void manyThreadsShareTlsConnections() throws Exception {
        try (TestServer server = TlsTestServer.start(serverFiles, false);
                FlomClient client = client(server, ClientTls.of(good))) {
            ExecutorService threads = Executors.newFixedThreadPool(16);
            List<Future<?>> work = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                String name = "r" + i % 4;
                work.add(threads.submit(() -> {
                    for (int round = 0; round < 25; round++) {
                        client.acquire(LockRequest.of(name)).release();
                    }
                    return null;
                }));
            }
            for (Future<?> one : work) {
                one.get();
            }
            threads.shutdown();
            assertThat(server.violations()).isEmpty();
        }
    }

    @Test
    void rejectsServerCertificateFromUntrustedAuthority() {
        TestAuthority other = new TestAuthority(otherFolder);
        TlsFiles foreign = TestAuthority.believing(other.files(TestServer.PEER_ID), good);
        try (TestServer server = TlsTestServer.start(foreign, false)) {
            FlomException failure = failure(server, ClientTls.of(good));
            assertThat(failure.code()).isEqualTo(ReturnCode.SSL_GET_VERIFY_RESULT_ERROR);
            assertThat(failure)
                    .hasMessageContaining("127.0.0.1:" + server.address().getPort());
        }
    }

    @Test
    void failsFirstRequestWhenServerRejectsClientCertificate() {
        TestAuthority other = new TestAuthority(otherFolder);
        TlsFiles distrustful = TestAuthority.believing(serverFiles, other.files("x"));
        try (TestServer server = TlsTestServer.start(distrustful, false)) {
            assertThat(failure(server, ClientTls.of(good)).code()).isEqualTo(ReturnCode.SSL_READ_ERROR);
        }
    }

    @Test
    void rejectsExpiredAndNotYetValidCertificates() {
        Instant now = Instant.now();
        TlsFiles expired =
                authority.files(certificate -> certificate.subject("CN=x").notAfter(now.minus(Duration.ofHours(1))));
        TlsFiles early =
                authority.files(certificate -> certificate.subject("CN=x").notBefore(now.plus(Duration.ofHours(1))));
        for (TlsFiles files : List.of(expired, early)) {
            try (TestServer server = TlsTestServer.start(files, false)) {
                assertThat(failure(server, ClientTls.of(good)).code())
                        .isEqualTo(ReturnCode.SSL_GET_VERIFY_RESULT_ERROR);
            }
        }
    }

    @Test
    void refusesCertificateOfOtherHostsByDefaultUnlessServerIsOnLoopback() throws Exception {
        String address = SystemRequirements.requireNonLoopbackAddress();
        SslContext context = TlsTestServer.context(authority.files(
                certificate -> certificate.subject("CN=" + TestServer.PEER_ID).addSanDnsName("web1.example.com")));
        ServerSettings.Tls tls = new ServerSettings.Tls(() -> context, false, false);
        try (TestServer server =
                new TestServer(TestServer.withTls(TestServer.settings(address), tls), EngineClock.WALL)) {
            ClientSettings.Builder settings = ClientSettings.builder(
                    new ServerAddress.Tcp(address, server.address().getPort()));
            try (FlomClient client = new FlomClient(
                    settings.tls(ClientTls.of(good).checkingPeerId()).build())) {
                assertThat(catchThrowableOfType(FlomException.class, () -> client.acquire(LockRequest.of("r"))))
                        .hasMessageContainingAll("is for web1.example.com", "--tls-check-host-name=no");
            }
            try (FlomClient client = new FlomClient(
                    settings.tls(ClientTls.of(good).acceptingOtherHosts()).build())) {
                assertThat(client.acquire(LockRequest.of("r")).isHeld()).isTrue();
            }
        }
    }

    @Test
    void hostNameVerificationRejectsCertificateForWrongHost() throws Exception {
        TlsFiles elsewhere = authority.files(
                certificate -> certificate.subject("CN=" + TestServer.PEER_ID).addSanIpAddress("192.0.2.1"));
        try (TestServer server = TlsTestServer.start(elsewhere, false)) {
            FlomException failure = failure(server, ClientTls.of(good).checkingHostName());
            assertThat(failure.code()).isEqualTo(ReturnCode.SSL_GET_VERIFY_RESULT_ERROR);
            assertThat(failure).hasMessageContaining("127.0.0.1");
            try (FlomClient careless = client(server, ClientTls.of(good))) {
                assertThat(careless.acquire(LockRequest.of("r")).isHeld()).isTrue();
            }
        }
    }

    @Test
    void rejectsCertificateIssuedForDifferentMachineId() {
        try (TestServer server = TlsTestServer.start(authority.files("somebody else"), false)) {
            FlomException failure = failure(server, ClientTls.of(good).checkingPeerId());
            assertThat(failure.code()).isEqualTo(ReturnCode.UNIQUE_ID_DOES_NOT_MATCH);
            assertThat(failure).hasMessageContaining("somebody else").hasMessageContaining(TestServer.PEER_ID);
        }
    }

    @Test
    void rejectsCertificateWithoutCommonName() {
        TlsFiles nameless = authority.files(certificate -> certificate.subject("O=nobody"));
        try (TestServer server = TlsTestServer.start(nameless, false)) {
            assertThat(failure(server, ClientTls.of(good).checkingPeerId()).code())
                    .isEqualTo(ReturnCode.NULL_OBJECT);
        }
    }

    @Test
    void triesNextAddressWhenHandshakeFails() {
        try (TestServer plain = new TestServer();
                TestServer server = TlsTestServer.start(serverFiles, false)) {
            Connector connector = new Connector(
                    settings(server.address().getPort()).tls(ClientTls.of(good)).build(), ClientObserver.NONE);
            List<InetSocketAddress> addresses = List.of(plain.address(), server.address());
            Connector.Reached reached = connector.openFirst("127.0.0.1", 1, addresses, new ConnectAttempt(), 0, 0);
            assertThat(reached.transport().server())
                    .endsWith(":" + server.address().getPort());
            assertThat(reached.addressCount()).isEqualTo(2);
            reached.transport().close();
            List<InetSocketAddress> none = List.of(plain.address(), plain.address());
            assertThatThrownBy(() -> connector.openFirst("127.0.0.1", 1, none, new ConnectAttempt(), 0, 0))
                    .isInstanceOfSatisfying(
                            FlomException.class, e -> assertThat(e.code()).isEqualTo(ReturnCode.SSL_CONNECT_ERROR));
        }
    }

    @Test
    void skipsNodeThatHangsDuringHandshake() throws Exception {
        try (ScriptedServer frozen = new ScriptedServer(new ScriptedServer.Pause(600_000));
                TestServer server = TlsTestServer.start(serverFiles, false);
                FlomClient client = new FlomClient(ClientSettings.builder(ServerAddress.tcp(
                                "127.0.0.1:" + frozen.port() + ",127.0.0.1",
                                server.address().getPort()))
                        .peerId("machine-7")
                        .tls(ClientTls.of(good))
                        .connectTimeout(Duration.ofHours(1))
                        .build())) {
            assertThat(client.acquire(LockRequest.of("r")).isHeld()).isTrue();
        }
    }

    @Test
    void failsWhenClientUsesTlsButServerDoesNot() {
        try (TestServer server = new TestServer()) {
            assertThat(failure(server, ClientTls.of(good)).code()).isEqualTo(ReturnCode.SSL_CONNECT_ERROR);
        }
    }

    @Test
    void tellsUnencryptedClientThatServerRequiresTls() {
        try (TestServer server = TlsTestServer.start(serverFiles, false)) {
            try (FlomClient client =
                    new FlomClient(settings(server.address().getPort()).build())) {
                FlomException failure =
                        catchThrowableOfType(FlomException.class, () -> client.acquire(LockRequest.of("r")));
                assertThat(failure.code()).isEqualTo(ReturnCode.RECV_ERROR);
                assertThat(failure).hasMessageEndingWith("uses TLS, but this client is not configured for TLS");
            }
        }
    }

    /**
     * The client retries nodes that are not ready yet. It must not retry after a TLS mismatch, because that error is
     * permanent.
     */
    @Test
    void unencryptedClientFailsFastWhenClusterRequiresTls() {
        try (TestServer one = TlsTestServer.start(serverFiles, false);
                TestServer other = TlsTestServer.start(serverFiles, false)) {
            ServerAddress both = ServerAddress.tcp(
                    "127.0.0.1:" + one.address().getPort() + ",127.0.0.1",
                    other.address().getPort());
            for (Duration lease : new Duration[] {null, Duration.ofSeconds(30)}) {
                ClientSettings patient = ClientSettings.builder(both)
                        .answerTimeout(Duration.ofHours(1))
                        .lease(lease)
                        .build();
                try (FlomClient client = new FlomClient(patient)) {
                    assertThatThrownBy(() -> client.acquire(LockRequest.of("r")))
                            .isInstanceOf(FlomException.class)
                            .hasMessageContaining("uses TLS, but this client is not configured for TLS");
                }
            }
        }
    }

    @Test
    void skipsTlsNodeWhenClientIsConfiguredWithoutTls() throws Exception {
        try (TestServer server = TlsTestServer.start(serverFiles, false);
                TestServer plain = new TestServer();
                FlomClient client = new FlomClient(ClientSettings.of(ServerAddress.tcp(
                        "127.0.0.1:" + server.address().getPort() + ",127.0.0.1",
                        plain.address().getPort())))) {
            assertThat(client.acquire(LockRequest.of("r")).server())
                    .endsWith(":" + plain.address().getPort());
        }
    }

    @Test
    void handshakeTimesOutAgainstSilentServer() {
        try (ScriptedServer server = new ScriptedServer(new ScriptedServer.Pause(600_000));
                FlomClient client = new FlomClient(settings(server.port())
                        .tls(ClientTls.of(good))
                        .answerTimeout(Duration.ofSeconds(2))
                        .connectTimeout(Duration.ofMillis(300))
                        .build())) {
            FlomException failure =
                    catchThrowableOfType(FlomException.class, () -> client.acquire(LockRequest.of("r")));
            assertThat(failure.code()).isEqualTo(ReturnCode.SSL_CONNECT_ERROR);
            assertThat(failure).hasMessageContaining("did not complete within 300 ms");
        }
    }

    /** On a busy machine, the timeout can expire before the client has sent its first byte. */
    @Test
    void reportsHandshakeTimeoutEvenIfTimeoutIsExtremelyShort() throws IOException {
        try (ScriptedServer server = new ScriptedServer(new ScriptedServer.Pause(600_000))) {
            TcpTransport tcp = TcpTransport.connect(
                    new InetSocketAddress("127.0.0.1", server.port()),
                    Duration.ofSeconds(20),
                    Keepalive.DEFAULT,
                    new ConnectAttempt());
            TlsHandshake handshake = new TlsHandshake(
                    ClientSettings.builder(new ServerAddress.Tcp("127.0.0.1", server.port()))
                            .tls(ClientTls.of(good))
                            .build(),
                    ClientObserver.NONE);
            assertThatThrownBy(() -> handshake.over(tcp, "127.0.0.1", Duration.ofNanos(1)))
                    .hasMessageContaining("did not complete within");
        }
    }

    @Test
    void reportsWhichTlsFileIsUnusable() throws IOException {
        Path garbage = Files.writeString(folder.resolve("garbage.pem"), "nothing");
        try (TestServer server = TlsTestServer.start(serverFiles, false)) {
            check(server, new TlsFiles(garbage, good.privateKey(), good.caCertificate()), -403, garbage);
            check(server, new TlsFiles(good.certificate(), garbage, good.caCertificate()), -404, garbage);
            check(server, new TlsFiles(good.certificate(), good.privateKey(), garbage), -401, garbage);
            Path otherKey = authority.files("other").privateKey();
            check(server, new TlsFiles(good.certificate(), otherKey, good.caCertificate()), -404, otherKey);
        }
    }

    private static void check(TestServer server, TlsFiles files, int code, Path named) {
        FlomException failure = failure(server, ClientTls.of(files));
        assertThat(failure.code().code()).isEqualTo(code);
        assertThat(failure).hasMessageContaining(named.toString());
    }

    @Test
    void reloadsTlsFilesForNextConnectionAfterRotation() throws Exception {
        TestAuthority next = new TestAuthority(otherFolder);
        AtomicReference<SslContext> context = new AtomicReference<>(TlsTestServer.context(serverFiles));
        List<String> reported = new CopyOnWriteArrayList<>();
        ClientObserver observer = new ClientObserver() {
            @Override
            public void onTlsFilesUnusable(String why) {
                reported.add(why);
            }
        };
        try (TestServer server = TlsTestServer.start(context, false);
                FlomClient client = new FlomClient(
                        settings(server.address().getPort())
                                .tls(ClientTls.of(good))
                                .maxLocksPerConnection(1)
                                .build(),
                        observer)) {
            HeldLock before = client.acquire(LockRequest.of("before"));
            Files.writeString(good.certificate(), "half of a certifi");
            HeldLock meanwhile = client.acquire(LockRequest.of("meanwhile"));
            assertThat(reported).hasSize(1);
            assertThat(reported.get(0)).contains(good.certificate().toString());
            TlsFiles replacement = next.files("machine-8");
            copy(replacement.certificate(), good.certificate());
            copy(replacement.privateKey(), good.privateKey());
            copy(replacement.caCertificate(), good.caCertificate());
            context.set(TlsTestServer.context(next.files(TestServer.PEER_ID)));
            HeldLock after = client.acquire(LockRequest.of("after"));
            assertThat(List.of(before, meanwhile, after)).allMatch(HeldLock::isHeld);
            assertThat(sessions(server).values())
                    .extracting("principal")
                    .containsExactlyInAnyOrder("machine-7", "machine-7", "machine-8");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void reportsLockLossWhenTlsServerStops() throws Exception {
        TestServer server = TlsTestServer.start(serverFiles, false);
        try (FlomClient client = client(server, ClientTls.of(good))) {
            HeldLock lock = client.acquire(LockRequest.of("r"));
            List<LockLoss> losses = new CopyOnWriteArrayList<>();
            lock.onLost(losses::add);
            server.close();
            await().atMost(PATIENCE).until(() -> losses.size() == 1);
            assertThat(lock.isHeld()).isFalse();
        } finally {
            server.close();
        }
    }

    @Test
    void abortsWaitingRequestWhenClientCloses() throws Exception {
        try (TestServer server = TlsTestServer.start(serverFiles, false);
                FlomClient holder = client(server, ClientTls.of(good))) {
            holder.acquire(LockRequest.of("r"));
            FlomClient waiter = client(server, ClientTls.of(good));
            AtomicReference<Throwable> end = new AtomicReference<>();
            Thread thread = new Thread(() -> {
                try {
                    waiter.acquire(LockRequest.of("r").waitingForever());
                } catch (Exception e) {
                    end.set(e);
                }
            });
            thread.start();
            await().atMost(PATIENCE)
                    .until(() -> sessions(server).size() == 2
                            && server.view().resources().get(0).waiters().size() == 1);
            waiter.close();
            await().atMost(PATIENCE).until(() -> end.get() instanceof IllegalStateException);
            await().atMost(PATIENCE).until(() -> sessions(server).size() == 1);
        }
    }
}
