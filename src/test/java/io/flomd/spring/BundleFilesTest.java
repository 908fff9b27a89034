package io.flomd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.flomd.client.FlomClient;
import io.flomd.client.FlomException;
import io.flomd.client.LockRequest;
import io.flomd.engine.EngineClock;
import io.flomd.server.ServerSettings;
import io.flomd.server.TestServer;
import io.flomd.server.TlsTestServer;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Checks that an application can use a Spring Boot SSL bundle to connect to a TLS server. */
class BundleFilesTest {
    @TempDir
    private Path folder;

    @TempDir
    private Path strangers;

    private TestAuthority authority;
    private TestServer server;

    @BeforeEach
    void start() {
        authority = new TestAuthority(folder);
        SslContext tls = TlsTestServer.context(
                authority.files(certificate -> certificate.subject("CN=locks").addSanIpAddress("127.0.0.1")));
        server = new TestServer(
                TestServer.withTls(TestServer.settings("127.0.0.1"), new ServerSettings.Tls(() -> tls, false, false)),
                EngineClock.WALL,
                Instance.LEASES,
                ZoneOffset.UTC,
                (command, effects) -> {});
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private ApplicationContextRunner application(TlsFiles files) {
        String bundle = "spring.ssl.bundle.pem.locks.";
        return new ApplicationContextRunner()
                .withConfiguration(Starter.configurations())
                .withPropertyValues(
                        "flom.client.server=127.0.0.1:" + server.address().getPort(),
                        "flom.client.tls-bundle=locks",
                        bundle + "keystore.certificate=" + files.certificate(),
                        bundle + "keystore.private-key=" + files.privateKey(),
                        bundle + "truststore.certificate=" + files.caCertificate());
    }

    @Test
    void acquiresLockWhenServerTrustsClientCertificate() {
        application(authority.files("billing")).run(context -> {
            assertThat(context.getBean(FlomLockRegistry.class).obtain("order").tryLock())
                    .isTrue();
            assertThat(context.getBean(FlomClient.class)
                            .tryAcquire(LockRequest.of("/spring/default/order").notWaiting()))
                    .isEmpty();
        });
    }

    @Test
    void lockingFailsWhenClientCertificateComesFromUntrustedAuthority() {
        application(new TestAuthority(strangers).files("billing"))
                .run(context -> assertThatExceptionOfType(FlomException.class)
                        .isThrownBy(() -> context.getBean(FlomLockRegistry.class)
                                .obtain("order")
                                .tryLock()));
    }
}
