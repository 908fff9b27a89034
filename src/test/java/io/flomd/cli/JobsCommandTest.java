package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code flom --jobs --failing} and {@code flom --show JOB} against a server that gives prepared responses. */
class JobsCommandTest {
    private static final String READY = "200 {\"ready\":true}";

    private static final String NO_JOBS = page("", null);

    private final Queue<String> responses = new ConcurrentLinkedQueue<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String[] response = responses.remove().split(" ", 2);
            // On a reused connection, each response would wait for a delayed acknowledgement.
            exchange.getResponseHeaders().set("Connection", "close");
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

    private static String page(String jobs, String next) {
        return "200 {\"items\":[" + jobs + "],\"next\":" + next + ",\"total\":0}";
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
                        "200 <html>Maintenance</html>",
                        "200 {\"ready\":false}",
                        READY,
                        NO_JOBS))
                .isEqualTo(new CommandRun(0, "", ""));
    }

    @Test
    void asksTheNextNodeIfOneIsNotReady() {
        url += "," + url + "/second";
        assertThat(check("--reconnect-timeout=0", "200 {\"ready\":false}", READY, NO_JOBS))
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
    @CsvSource({
        "401 {}, requires a token",
        "404 {}, upgrade the server to flomd 1.3.0 or later",
        "200 {\"items\":[]}, upgrade the server to flomd 1.3.0 or later",
        "200 {\"total\":0}, has no list of jobs"
    })
    void doesNotWaitAfterARefusal(String response, String message) {
        CommandRun run = check("--progress=yes", READY, response);
        assertThat(run.err()).contains(message).hasLineCount(1);
        assertThat(run.exitStatus()).isEqualTo(99);
    }

    @Test
    void listsThousandsOfJobsWithFullHistories() {
        String run = """
                {"id":"run-1","attempt":1,"holder":"backup@db1.example.com flom[4711]","start":"2027-01-01T02:00:00Z",\
                "end":"2027-01-01T02:10:00Z","durationMillis":600000,"outcome":"failed","status":1}""";
        String job = "{\"name\":\"/a\",\"runs\":[" + String.join(",", Collections.nCopies(20, run)) + "]}";
        String jobs = String.join(",", Collections.nCopies(500, job));
        assertThat(jobs).hasSizeGreaterThan(1 << 20);

        CommandRun table = check("--progress=yes", pages(10, jobs, null));
        assertThat(table.err()).isEmpty();
        assertThat(table.out()
                        .lines()
                        .filter(line -> line.contains("failed (1)"))
                        .count())
                .isEqualTo(5_000);
        String all = "{\"items\":[" + String.join(",", Collections.nCopies(10, jobs)) + "]}\n";
        assertThat(check("--json", pages(10, jobs, null)).out().equals(all))
                .as("the output has all runs")
                .isTrue();
    }

    /** Returns the responses of a server that is ready and has this many equal pages. */
    private static String[] pages(int count, String jobs, String lastCursor) {
        String[] responses = new String[count + 1];
        Arrays.fill(responses, page(jobs, "\"b\""));
        responses[0] = READY;
        responses[count] = page(jobs, lastCursor);
        return responses;
    }

    @Test
    void reportsAnOversizedJobAsALimitAndNotAsAnOutage() {
        CommandRun run = check("--progress=yes", READY, page("{\"name\":\"" + "x".repeat(2 << 20) + "\"}", null));
        assertThat(run.err())
                .contains("longer than the limit of 1048576 characters")
                .hasLineCount(1);
        assertThat(run.exitStatus()).isEqualTo(99);
    }

    @Test
    void endsAListThatHasTooManyPages() {
        assertThat(check("--progress=yes", pages(200, "", null))).isEqualTo(new CommandRun(0, "", ""));
        CommandRun run = check("--progress=yes", pages(200, "", "\"b\""));
        assertThat(run.err()).contains("longer than the limit of 200 pages").hasLineCount(1);
        assertThat(run.exitStatus()).isEqualTo(99);
    }

    @Test
    void showNamesTheLimitThatAJobExceeds() {
        String job = "{\"state\":\"ok\"}";
        String longest = "200 " + job + " ".repeat((1 << 20) - job.length());
        responses.addAll(List.of("404 unused", longest, "404 unused", longest + " "));
        assertThat(show("/a").out()).startsWith("{\"job\":" + job);
        assertThat(show("/a").err()).contains("longer than the limit of 1048576 bytes");
    }

    @Test
    void showAddsTheJobToALongListingWithoutChangingIt() {
        String members = "\"resources\":[\"" + "\ud83d\udd12x".repeat(20_000) + "\"]}";
        responses.addAll(List.of("200 {" + members, "200 {\"state\":\"ok\"}"));
        assertThat(show("/a")).isEqualTo(new CommandRun(0, "{\"job\":{\"state\":\"ok\"}," + members + "\n", ""));
    }

    private CommandRun show(String name) {
        return CommandRun.in(Path.of("/nonexistent"), Map.of("FLOM_SHOW_URL", url), "--json", "--show", name);
    }

    @Test
    void joinsPagesAndEscapesNames() {
        String job = "{\"name\":\"/a\\\"\\\\\\u001b\"}";
        String[] pages = {READY, page(job, "\"b\""), page("{\"name\":\"b\"}", null)};
        assertThat(check("--json", pages))
                .isEqualTo(new CommandRun(93, "{\"items\":[" + job + ",{\"name\":\"b\"}]}\n", ""));
        assertThat(check("--progress=no", pages).out()).hasLineCount(3).doesNotContain("\u001b");
    }
}
