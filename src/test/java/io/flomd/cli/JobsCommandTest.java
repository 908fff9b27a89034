package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code flom --jobs --failing} against a server that gives prepared responses. */
class JobsCommandTest {
    private static final String READY = "200 {\"ready\":true}";

    private final Queue<String> responses = new ConcurrentLinkedQueue<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String[] response = responses.remove().split(" ", 2);
            exchange.sendResponseHeaders(Integer.parseInt(response[0]), 0);
            exchange.getResponseBody().write(response[1].getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private CommandRun check(String option, String... prepared) {
        responses.addAll(List.of(prepared));
        CommandRun run =
                CommandRun.in(Path.of("/nonexistent"), Map.of("FLOM_SHOW_URL", url), "--jobs", "--failing", option);
        assertThat(responses).isEmpty();
        return run;
    }

    @Test
    void waitsSilentlyThroughARestart() {
        assertThat(check(
                        "--progress=no",
                        READY,
                        "200 {\"items\":[",
                        "502 down",
                        "200 {\"ready\":false}",
                        READY,
                        "200 {\"items\":[]}"))
                .isEqualTo(new CommandRun(0, "", ""));
    }

    @Test
    void asksTheNextNodeIfOneIsNotReady() {
        url += "," + url + "/second";
        assertThat(check("--reconnect-timeout=0", "200 {\"ready\":false}", READY, "200 {\"items\":[]}"))
                .isEqualTo(new CommandRun(0, "", ""));
    }

    @Test
    void failsIfNoServerReturns() {
        server.stop(0);
        CommandRun run = check("--reconnect-timeout=300ms");
        assertThat(run.err())
                .startsWith("flom: no server was ready within 300ms; it may be down")
                .contains(url, "cannot be reached");
        assertThat(run.exitStatus()).isEqualTo(99);
    }

    @ParameterizedTest
    @CsvSource({"401 {}, requires a token", "404 {}, requires flomd 1.2.0", "200 {}, has no list of jobs"})
    void doesNotWaitAfterARefusal(String response, String message) {
        CommandRun run = check("--progress=yes", READY, response);
        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(run.exitStatus()).isEqualTo(99);
    }

    @Test
    void joinsPagesAndEscapesNames() {
        String job = "{\"name\":\"/a\\\"\\\\\\u001b\"}";
        String[] pages = {READY, "200 {\"items\":[" + job + "],\"next\":\"b\"}", "200 {\"items\":[{\"name\":\"b\"}]}"};
        assertThat(check("--json", pages))
                .isEqualTo(new CommandRun(93, "{\"items\":[" + job + ",{\"name\":\"b\"}]}\n", ""));
        assertThat(check("--progress=no", pages).out()).hasLineCount(3).doesNotContain("\u001b");
    }
}
