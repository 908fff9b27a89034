package io.flomd.config;

import static org.awaitility.Awaitility.await;

import io.flomd.client.ServerAddress;
import io.flomd.observability.LockServiceHealth;
import io.flomd.server.FlomServer;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsFiles;
import io.flomd.tls.TlsIdentity;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.springframework.context.ConfigurableApplicationContext;

/** A whole server that requires tokens, with a certificate for {@code localhost} and {@code production}. */
final class SecuredServer implements AutoCloseable {
    static final String TOKEN = "first-token-0123456789";
    static final Duration LIMIT = Duration.ofMinutes(2);

    final ConfigurableApplicationContext context;
    final Path authority;
    private final Path clients;
    private final HttpClient http;

    SecuredServer(Path folder, String... settings) throws Exception {
        TlsFiles files = new TestAuthority(folder)
                .files(certificate -> certificate
                        .subject("CN=flomd")
                        .addSanDnsName("localhost")
                        .addSanDnsName("production"));
        authority = files.caCertificate();
        clients = folder.resolve("clients");
        setTokens(TOKEN);
        Stream<String> secured = Stream.of(
                "--flom.tls.client-auth=token",
                "--flom.tls.certificate=" + files.certificate(),
                "--flom.tls.private-key=" + files.privateKey(),
                "--flom.admin.token-directory=",
                "--flom.admin.max-wrong-tokens=1000",
                "--flom.admin.clients-file=" + clients);
        context = StartTest.start(Stream.concat(secured, Stream.of(settings)).toArray(String[]::new));
        await().atMost(LIMIT)
                .until(() -> context.getBean(LockServiceHealth.class).status().isReady());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                null, TlsIdentity.trusting(TlsIdentity.authoritiesIn(authority)).getTrustManagers(), null);
        http = HttpClient.newBuilder().sslContext(tls).build();
    }

    void setTokens(String... tokens) throws IOException {
        Path next = Files.write(
                clients.resolveSibling("next"),
                Stream.of(tokens).map(token -> "web1 " + token).toList());
        Files.move(next, clients, StandardCopyOption.ATOMIC_MOVE);
    }

    ServerAddress.Tcp address() {
        return new ServerAddress.Tcp(
                "localhost", context.getBean(FlomServer.class).port());
    }

    String url(String scheme) {
        return scheme + "://localhost:" + context.getEnvironment().getProperty("local.server.port");
    }

    /** Sends a request with a form. An empty token is omitted. */
    HttpResponse<String> send(String method, String url, String token, String form) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(LIMIT)
                .header("Flom-Lease", "lease-secret-0123456789abcdef")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(method, HttpRequest.BodyPublishers.ofString(form));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    int status(String method, String path, String token, String form) throws Exception {
        return send(method, url("https") + path, token, form).statusCode();
    }

    String get(String scheme, String path) throws Exception {
        return send("GET", url(scheme) + path, "", "").body();
    }

    @Override
    public void close() {
        context.close();
    }
}
