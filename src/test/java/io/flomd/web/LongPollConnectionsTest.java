package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Sinks;

/** Tests that a client in a long poll keeps its connection, although it sends nothing while it waits. */
class LongPollConnectionsTest {
    private static final int MOST = 2;
    private static final int MAX_AWAITING = 20;

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicInteger tooMany = new AtomicInteger();
    private final Sinks.One<ApiRoute.Reply> answer = Sinks.one();
    private final ApiRoute wait = ApiRoute.get("/wait", "wait", "Waits")
            .answer(HttpStatus.OK, "The answer", String.class)
            .answersOnEventLoop(request -> answer.asMono().doOnSubscribe(begun -> waiting.incrementAndGet()));
    private final ApiRoute work = ApiRoute.get("/work", "work", "Takes its time")
            .blocking()
            .answersLater(
                    String.class,
                    request -> answer.asMono().map(reply -> "now").doOnSubscribe(begun -> waiting.incrementAndGet()));
    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private RouteServer start(Duration idleTimeout) {
        return new RouteServer(
                true,
                new HttpConnectionLimiter(MOST, MAX_AWAITING, idleTimeout, tooMany::incrementAndGet, () -> {}),
                wait,
                work);
    }

    private Socket connect(RouteServer server) throws IOException {
        Socket socket = server.connect();
        sockets.add(socket);
        return socket;
    }

    private Socket ask(RouteServer server) throws IOException {
        return ask(server, "/api/v1/wait");
    }

    private Socket ask(RouteServer server, String path) throws IOException {
        int before = waiting.get();
        Socket socket = connect(server);
        write(socket, path);
        await().until(() -> waiting.get() > before);
        return socket;
    }

    private static void write(Socket socket, String path) throws IOException {
        socket.getOutputStream()
                .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the first line of the response; null if the connection was closed. */
    private static String status(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII)).readLine();
    }

    private void answer() {
        answer.tryEmitValue(new ApiRoute.Reply(HttpStatus.OK, "now")).orThrow();
    }

    @Test
    void longPollIsExemptFromIdleTimeout() throws IOException {
        try (RouteServer server = start(Duration.ofMillis(200))) {
            Socket waits = ask(server);
            for (int i = 0; i < 3; i++) {
                assertThat(status(connect(server)))
                        .as("a connection that is still")
                        .isNull();
            }
            answer();
            assertThat(status(waits)).isEqualTo("HTTP/1.1 200 OK");
            assertThat(waits.getInputStream().readAllBytes())
                    .as("until it is still")
                    .isNotNull();
        }
    }

    @Test
    void idleTimeoutDoesNotCloseConnectionThatIsWaitingForResponse() throws IOException {
        try (RouteServer server = start(Duration.ofMillis(200))) {
            Socket waits = ask(server, "/api/v1/work");
            for (int i = 0; i < 3; i++) {
                assertThat(status(connect(server)))
                        .as("a connection that is still")
                        .isNull();
            }
            answer();
            assertThat(status(waits)).isEqualTo("HTTP/1.1 200 OK");
        }
    }

    @Test
    void longPollsDoNotCountTowardsConnectionLimit() throws IOException {
        try (RouteServer server = start(Duration.ofMinutes(10))) {
            List<Socket> waits = List.of(ask(server), ask(server), ask(server));
            List<Socket> others = List.of(connect(server), connect(server));
            for (Socket other : others) {
                write(other, "/api/v1/none");
                assertThat(status(other)).isEqualTo("HTTP/1.1 404 Not Found");
            }
            assertThat(tooMany).hasValue(0);
            Socket newest = connect(server);
            write(newest, "/api/v1/none");
            assertThat(status(newest)).isEqualTo("HTTP/1.1 404 Not Found");
            assertThat(tooMany).hasValue(1);
            others.get(0).getInputStream().readAllBytes();
            answer();
            for (Socket one : waits) {
                assertThat(status(one)).isEqualTo("HTTP/1.1 200 OK");
            }
        }
    }

    @Test
    void answersEveryClientWhenManyConnectAtOnce() throws IOException {
        try (RouteServer server = start(Duration.ofMinutes(10))) {
            List<Socket> all = new ArrayList<>();
            for (int i = 0; i < 5 * MOST; i++) {
                all.add(connect(server));
            }
            for (Socket one : all) {
                write(one, "/api/v1/none");
            }
            for (Socket one : all) {
                assertThat(status(one)).isIn("HTTP/1.1 404 Not Found", "HTTP/1.1 503 Service Unavailable");
            }
        }
    }

    @Test
    void rejectsNewClientWith503AtConnectionLimit() throws IOException {
        try (RouteServer server = start(Duration.ofMinutes(10))) {
            List<Socket> asking = List.of(ask(server, "/api/v1/work"), ask(server, "/api/v1/work"));
            Socket oneMore = connect(server);
            write(oneMore, "/api/v1/none");
            assertThat(status(oneMore)).isEqualTo("HTTP/1.1 503 Service Unavailable");
            answer();
            for (Socket one : asking) {
                assertThat(status(one)).isEqualTo("HTTP/1.1 200 OK");
            }
            Socket later = connect(server);
            write(later, "/api/v1/none");
            assertThat(status(later)).isEqualTo("HTTP/1.1 404 Not Found");
        }
    }

    @Test
    void connectionCountsTowardsConnectionLimitOnceItsLongPollIsAnswered() throws IOException {
        try (RouteServer server = start(Duration.ofMinutes(10))) {
            ask(server).close();
            List<Socket> waits = List.of(ask(server), ask(server));
            answer();
            for (Socket one : waits) {
                assertThat(status(one)).isEqualTo("HTTP/1.1 200 OK");
            }
            assertThat(tooMany).hasValue(0);
            connect(server);
            await().until(() -> tooMany.get() == 1);
        }
    }
}
