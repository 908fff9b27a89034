package io.flomd.web;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.LoopResources;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An HTTP server for routes that a test defines. Requests reach the routes on a worker thread, which also happens in
 * production if a request had to wait for a token file to be read.
 */
public final class RouteServer implements AutoCloseable {
    public static final String WORKER = "routes-test";
    public static final String LOOP = "routes-loop";

    private final Scheduler worker = Schedulers.newSingle(WORKER, true);
    private final LoopResources loops = LoopResources.create(LOOP, 1, true);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final OpenApiValidator described;
    private final DisposableServer http;

    public RouteServer(ApiRoute... routes) {
        this(true, new HttpConnectionLimiter(100, 100, Duration.ofMinutes(10), () -> {}, () -> {}), routes);
    }

    /** @param isNative whether Netty uses its native transport instead of Java NIO */
    public RouteServer(boolean isNative, HttpConnectionLimiter connections, ApiRoute... routes) {

        ApiRoutes table = new ApiRoutes(
                List.of(routes), "test", () -> "flom.admin.operator-token is not set", event -> {}, worker);
        described = new OpenApiValidator(table.table());
        WebFilter fromWorker =
                (exchange, chain) -> Mono.just(exchange).publishOn(worker).flatMap(chain::filter);
        http = HttpServer.create()
                .host("127.0.0.1")
                .port(0)
                .runOn(loops, isNative)
                .doOnChannelInit((observer, channel, peer) -> connections.watch(channel))
                .handle(new ReactorHttpHandlerAdapter(
                        WebHttpHandlerBuilder.webHandler(RouterFunctions.toWebHandler(table.unmatched()))
                                .filter(fromWorker)
                                .filter(table)
                                .build()))
                .bindNow();
    }

    public record Answer(int status, JsonNode body) {}

    /** Sends a request to a path of the API. Fails if OpenAPI does not describe the response. */
    public Answer ask(String method, String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + http.port() + ApiRoutes.BASE + path))
                .timeout(Duration.ofMinutes(1))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<byte[]> response = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        JsonNode json = JsonMapper.shared().readTree(response.body());
        described.check(method, ApiRoutes.BASE + path, response.statusCode(), json);
        return new Answer(response.statusCode(), json);
    }

    public Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress("127.0.0.1", http.port()));
        return socket;
    }

    @Override
    public void close() {
        http.disposeNow();
        loops.dispose();
        worker.dispose();
    }
}
