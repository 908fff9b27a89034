package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Mono;

/** Tests routes whose handlers run on the event loop and respond either immediately or later. */
class EventLoopRoutesTest {
    private static ApiRoute route(Function<ApiRequest, Mono<ApiRoute.Reply>> handler) {
        return ApiRoute.post("/wait", "wait", "Waits")
                .problems(ProblemType.NOT_CHANGED)
                .answer(HttpStatus.OK, "The answer", String.class)
                .answersOnEventLoop(handler);
    }

    private static ApiRoute.Reply reply(Object body) {
        return new ApiRoute.Reply(HttpStatus.OK, body);
    }

    @Test
    void handlerRunsOnEventLoopOfItsConnection() throws IOException, InterruptedException {
        ApiRoute direct =
                route(request -> Mono.just(reply(Thread.currentThread().getName())));
        ApiRoute paced = ApiRoute.get("/look", "look", "Looks")
                .answers(String.class, request -> Thread.currentThread().getName());
        try (RouteServer server = new RouteServer(direct, paced)) {
            assertThat(server.ask("POST", "/wait", new byte[0]).body().asString())
                    .startsWith(RouteServer.LOOP);
            assertThat(server.ask("GET", "/look", new byte[0]).body().asString())
                    .startsWith(RouteServer.WORKER);
        }
    }

    @Test
    void handlerMayRespondLaterFromAnyThread() throws Exception {
        CompletableFuture<ApiRoute.Reply> answer = new CompletableFuture<>();
        CompletableFuture<Void> asked = new CompletableFuture<>();
        try (RouteServer server =
                new RouteServer(route(request -> Mono.fromFuture(answer).doOnSubscribe(now -> asked.complete(null))))) {
            asked.thenRunAsync(() -> answer.complete(reply("later")));
            assertThat(server.ask("POST", "/wait", new byte[0]).body().asString())
                    .isEqualTo("later");
        }
    }

    @Test
    void convertsAsynchronousFailureToProblemResponse() throws IOException, InterruptedException {
        ApiProblem problem = ApiProblem.of(ProblemType.NOT_CHANGED, "somebody has it");
        try (RouteServer server = new RouteServer(
                route(request -> Mono.<ApiRoute.Reply>error(problem).delaySubscription(Duration.ofMillis(1))))) {
            RouteServer.Answer answer = server.ask("POST", "/wait", new byte[0]);
            assertThat(answer.status()).isEqualTo(409);
            assertThat(answer.body().get("detail").asString()).isEqualTo("somebody has it");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cancelsHandlerWhenClientDisconnects(boolean isNative) throws IOException {
        AtomicInteger waiting = new AtomicInteger();
        HttpConnectionLimiter connections =
                new HttpConnectionLimiter(100, 100, Duration.ofMinutes(10), () -> {}, () -> {});
        ApiRoute silent = route(request -> Mono.<ApiRoute.Reply>never()
                .doOnSubscribe(now -> waiting.incrementAndGet())
                .doOnCancel(waiting::decrementAndGet));
        try (RouteServer server = new RouteServer(isNative, connections, silent)) {
            try (Socket socket = server.connect()) {
                socket.getOutputStream()
                        .write("POST /api/v1/wait HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n"
                                .getBytes(StandardCharsets.US_ASCII));
                await().until(() -> waiting.get() == 1);
            }
            await().until(() -> waiting.get() == 0);
        }
    }
}
