package io.flomd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.testing.SystemRequirements;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server with OpenSSL, which FLoM's clients use. */
@Tag("system")
@Tag("together")
class OpensslClientIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @TempDir
    private Path otherFolder;

    private TestAuthority authority;
    private TlsFiles good;
    private TestServer server;

    @BeforeEach
    void start() {
        SystemRequirements.requirePrograms("openssl");
        authority = new TestAuthority(folder);
        good = authority.files("machine-7");
        AtomicReference<SslContext> context =
                new AtomicReference<>(TlsTestServer.context(authority.files(TestServer.PEER_ID)));
        server = TlsTestServer.start(context, false);
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private Process connect(TlsFiles files, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "openssl",
                "s_client",
                "-connect",
                "127.0.0.1:" + server.address().getPort(),
                "-CAfile",
                files.caCertificate().toString(),
                "-quiet"));
        words.addAll(List.of(more));
        return new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private Process connectWithCertificate(TlsFiles files, String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(
                "-cert",
                files.certificate().toString(),
                "-key",
                files.privateKey().toString()));
        words.addAll(List.of(more));
        return connect(files, words.toArray(String[]::new));
    }

    /**
     * Sends a lock request and returns the answer. If the server closes the connection instead, returns an empty
     * string.
     */
    private static String lock(Process client) throws IOException {
        try {
            OutputStream out = client.getOutputStream();
            out.write(TestClient.lockMessage("r", 5, true).getBytes(StandardCharsets.UTF_8));
            out.flush();
        } catch (IOException alreadyRefused) {
            return "";
        }
        StringBuilder answer = new StringBuilder();
        while (answer.indexOf("</msg>") < 0) {
            int next = client.getInputStream().read();
            if (next < 0) {
                break;
            }
            answer.append((char) next);
        }
        return answer.toString();
    }

    private void requireRefused(Process client) throws Exception {
        assertThat(lock(client)).isEmpty();
        client.destroyForcibly().waitFor();
        await().atMost(TIMEOUT).until(() -> server.seen.contains("rejected TLS_HANDSHAKE"));
        server.seen.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-tls1_2", "-tls1_3"})
    void grantsLockAndReleasesItWhenClientIsKilled(String version) throws Exception {
        Process client = connectWithCertificate(good, version);
        assertThat(lock(client)).contains("rc=\"0\"");
        client.destroyForcibly().waitFor();
        await().atMost(TIMEOUT).until(() -> server.engine.counts().sessions() == 0);
    }

    @Test
    void rejectsUntrustedCertificatesAndOldTlsVersions() throws Exception {
        Instant now = Instant.now();
        requireRefused(connect(good));
        requireRefused(connectWithCertificate(
                TestAuthority.believing(new TestAuthority(otherFolder).files("machine-7"), good)));
        requireRefused(connectWithCertificate(authority.files(
                certificate -> certificate.notBefore(now.minusSeconds(90)).notAfter(now.minusSeconds(60)))));
        requireRefused(connectWithCertificate(authority.files(
                certificate -> certificate.notBefore(now.plusSeconds(3600)).notAfter(now.plusSeconds(7200)))));
        requireRefused(connectWithCertificate(good, "-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0"));
        Process served = connectWithCertificate(good);
        assertThat(lock(served)).contains("rc=\"0\"");
        served.destroyForcibly().waitFor();
    }
}
