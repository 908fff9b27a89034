package io.flomd.requests;

import io.flomd.web.ApiRoutes;
import io.flomd.web.ManagementPath;
import io.flomd.web.credential.CredentialFilter;
import io.flomd.web.credential.LoopbackTrust;
import io.flomd.web.credential.Role;
import io.flomd.web.credential.RoleFilter;
import io.flomd.web.credential.TokenGuessLimiter;
import io.flomd.web.credential.Tokens;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A web server that is reused for successive scripts, together with an HTTP client that calls it. */
final class HttpService implements AutoCloseable {
    static final String OPERATOR_TOKEN = "operator-token-of-scripts";

    private static final Tokens TOKENS = new Tokens(List.of(Tokens.Source.ofText(Role.OPERATOR, OPERATOR_TOKEN)));
    private static final int TIMEOUT_MILLIS = 120_000;

    final Scheduler worker = Schedulers.newSingle("script-api", true);
    private volatile HttpHandler handler = (request, response) -> response.setComplete();
    private final DisposableServer server = HttpServer.create()
            .host(ScriptServer.HOST)
            .port(0)
            .handle(new ReactorHttpHandlerAdapter((request, response) -> handler.handle(request, response)))
            .bindNow();

    record Answer(int status, JsonNode body) {}

    void serve(ApiRoutes routes) {
        TokenGuessLimiter guesses = new TokenGuessLimiter(3, Duration.ofMillis(10), System::nanoTime);
        handler = WebHttpHandlerBuilder.webHandler(RouterFunctions.toWebHandler(routes.unmatched()))
                .filter(
                        new CredentialFilter(TOKENS, new LoopbackTrust(true, "here"), guesses, null, event -> {}),
                        new RoleFilter(new ManagementPath("/actuator"), List.of(), event -> {}))
                .filter(routes)
                .build();
    }

    String origin() {
        return "http://" + ScriptServer.HOST + ":" + server.port();
    }

    CompletableFuture<Answer> send(String method, String path, @Nullable String lease, String form) {
        return CompletableFuture.supplyAsync(() -> ask(method, path, lease, form), Board.THREADS);
    }

    /** Sends a request with the token of an operator, and waits for the answer. */
    Answer ask(String method, String path, @Nullable String lease, String form) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(origin() + ApiRoutes.BASE + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(TIMEOUT_MILLIS);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Accept", "*/*");
            connection.setRequestProperty("Authorization", "Bearer " + OPERATOR_TOKEN);
            if (lease != null) {
                connection.setRequestProperty("Flom-Lease", lease);
            }
            if (!form.isEmpty()) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(form.getBytes(StandardCharsets.US_ASCII));
            }
            int status = connection.getResponseCode();
            try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Answer(status, JsonMapper.shared().readTree(body.readAllBytes()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        server.disposeNow();
        worker.dispose();
    }
}
