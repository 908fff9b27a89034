package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.flomd.cli.options.Action;
import io.flomd.cli.options.CommandLine;
import io.flomd.cli.options.CommandSettings;
import io.flomd.cli.service.ServiceHttp;
import io.flomd.cli.service.ServiceUrl;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.CommandFailure;
import io.flomd.cli.terminal.Output;
import io.flomd.testing.MostlyWaits;
import io.flomd.testing.SystemRequirements;
import io.flomd.text.TokenText;
import io.flomd.tls.TestAuthority;
import io.flomd.tls.TlsIdentity;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@MostlyWaits
class ShowCommandTest {
    @TempDir
    Path home;

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger answersLeft = new AtomicInteger(1_000);
    private HttpServer http;
    private String url;

    @BeforeEach
    void start() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/locks", exchange -> {
            String path = exchange.getRequestURI().getRawPath();
            String query = exchange.getRequestURI().getQuery();
            String accept = exchange.getRequestHeaders().getFirst("Accept");
            requests.add(path + (query == null ? "" : "?" + query) + " " + accept);
            byte[] body = ("answer to " + path + "\n").getBytes(StandardCharsets.UTF_8);
            boolean broken = path.endsWith("/broken") || answersLeft.getAndDecrement() <= 0;
            int status = path.endsWith("none") ? 404 : broken ? 500 : 200;
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.createContext("/api/v1/locks", exchange -> {
            String token = exchange.getRequestHeaders().getFirst("Authorization");
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + token);
            byte[] body = "{\"released\":17}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(token == null ? 401 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
        url = "http://127.0.0.1:" + http.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        http.stop(0);
    }

    @Test
    void printsLockListFetchedFromServer() {
        assertThat(CommandRun.of("--show-url", url, "--show")).isEqualTo(new CommandRun(0, "answer to /locks\n", ""));
        assertThat(CommandRun.of("--show-url", url + "/", "--show", "/a/b[%]", "--json")
                        .exitStatus())
                .isZero();
        CommandRun.of("--show-url", url, "--show", "my_job");
        CommandRun.of("--show-url", url, "--show", "--json", "/a");
        assertThat(requests)
                .containsExactly(
                        "/locks text/plain",
                        "/locks/%2Fa%2Fb%5B%25%5D application/json",
                        "/locks/%2Fmy_job text/plain",
                        "/locks/%2Fa application/json");
    }

    /**
     * A service's certificate usually names its public host, so it does not match when flom connects to a loopback
     * address.
     */
    @Test
    void doesNotSendTokenToServerWithUntrustedCertificate(@TempDir Path folder) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(
                TlsIdentity.load(new TestAuthority(folder).files("flomd"))
                        .keyManagers()
                        .getKeyManagers(),
                null,
                null);
        HttpsServer service = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.setHttpsConfigurator(new HttpsConfigurator(tls));
        service.createContext("/locks", exchange -> {
            exchange.sendResponseHeaders(200, 5);
            exchange.getResponseBody().write("none\n".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        service.start();
        try {
            String address = "https://127.0.0.1:" + service.getAddress().getPort();
            assertThat(CommandRun.of("--show-url", address, "--show")).isEqualTo(new CommandRun(0, "none\n", ""));
            assertThat(CommandRun.in(home, Map.of("FLOM_TOKEN", "secret"), "--show-url", address, "--show")
                            .err())
                    .contains("cannot be reached");
        } finally {
            service.stop(0);
        }
    }

    @Test
    void listsOnlyLocksOfCurrentUserWhenMineFlagIsGiven() {
        SystemRequirements.requireProc();
        CommandRun.of("--show-url", url, "--show", "--mine");
        CommandRun.of("--show-url", url, "--show", "/a", "--mine");
        String user = System.getProperty("user.name") + "@";
        assertThat(requests.get(0)).startsWith("/locks?process=" + user).endsWith("  text/plain");
        assertThat(requests.get(1)).startsWith("/locks/%2Fa?process=" + user);
    }

    @Test
    void keepsPollingInWatchModeUntilServerStopsAnswering() {
        answersLeft.set(1);
        CommandRun run = CommandRun.of("--show-url", url, "--show", "--watch");
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.out()).isEqualTo("answer to /locks\n");
        assertThat(requests).hasSize(2);
    }

    @Test
    void sendsReasonAndOperatorTokenWhenRevokingLock() {
        Map<String, String> environment = Map.of("FLOM_SHOW_URL", url, "FLOM_TOKEN", "\uFEFFan-operator-token\n");
        CommandRun run = CommandRun.in(home, environment, "--release", "17", "--reason", "it hangs & more");
        assertThat(run).isEqualTo(new CommandRun(0, "{\"released\":17}\n", ""));
        assertThat(requests)
                .containsExactly("DELETE /api/v1/locks/17?reason=it%20hangs%20%26%20more Bearer an-operator-token");
        assertThat(CommandRun.in(home, Map.of("FLOM_SHOW_URL", url), "--release=17", "--reason=x")
                        .err())
                .contains("FLOM_TOKEN");
        assertThat(CommandRun.in(home, environment, "--release=17").err()).contains("--reason TEXT");
        assertThat(requests).hasSize(2);
    }

    @Test
    void readsServerUrlFromOptionThenConfigFileThenEnvironment() throws IOException {
        assertThat(CommandRun.in(home, Map.of("FLOM_SHOW_URL", url), "--show").exitStatus())
                .isZero();
        Files.writeString(home.resolve(".flom"), "[Monitor]\nShowUrl=" + url + "\n");
        assertThat(CommandRun.in(home, Map.of("FLOM_SHOW_URL", "http://127.0.0.1:1"), "--show")
                        .exitStatus())
                .isZero();
        assertThat(CommandRun.in(home, Map.of(), "--show", "--show-url=http://127.0.0.1:1")
                        .exitStatus())
                .isEqualTo(99);
    }

    @Test
    void explainsErrorWhenResourceDoesNotExistOrHttpRequestFails() {
        CommandRun none = CommandRun.of("--show-url", url, "--show", "none");
        assertThat(none)
                .isEqualTo(new CommandRun(
                        1,
                        "",
                        "flom: no client holds 'none'; flom --show lists all locks\nResource 'none' does not exist\n"));
        CommandRun broken = CommandRun.of("--show-url", url, "--show", "broken");
        assertThat(broken.exitStatus()).isEqualTo(99);
        assertThat(broken.err()).contains("HTTP status 500");
        CommandRun unreachable = CommandRun.of("--show-url", "http://127.0.0.1:1", "--show");
        assertThat(unreachable.exitStatus()).isEqualTo(99);
        assertThat(unreachable.err())
                .contains("http://127.0.0.1:1/locks cannot be reached")
                .contains("FLOM_SHOW_URL");
        assertThat(CommandRun.of("--show-url", "ftp://x", "--show").err()).contains("must begin with http://");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:99999", "http://127.0.0.1:x", "http://[::1", "http://", "http://a b:1"})
    void reportsInvalidUrlWithoutStackTrace(String bad) {
        CommandRun run = CommandRun.of("--show-url", bad, "--show");
        assertThat(run.exitStatus()).isEqualTo(99);
        assertThat(run.err()).startsWith("flom: the HTTP API at " + bad).contains("FLOM_SHOW_URL");
        assertThat(run.err().lines()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret\nsecret", "secret secret", "secr\u00e9t", "secret\u0000"})
    void reportsMalformedTokenWithoutPrintingIt(String token) {
        Map<String, String> environment = Map.of("FLOM_SHOW_URL", url, "FLOM_TOKEN", token);
        for (String[] words : new String[][] {{"--show"}, {"--console"}, {"--release=17", "--reason=x"}}) {
            CommandRun run = CommandRun.in(home, environment, words);
            assertThat(run)
                    .isEqualTo(new CommandRun(
                            99,
                            "",
                            "flom: the value of FLOM_TOKEN is not a valid token: " + TokenText.problem(token) + "\n"));
            assertThat(run.err()).doesNotContain("secr");
        }
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://ops:secret@127.0.0.1:1",
                "http://ops:secret@127.0.0.1:x",
                "http://ops:sec/secret@127.0.0.1",
                "http://ops:secret@127.0.0.1:99999",
                "ftp://ops:secret@127.0.0.1",
                "ops:secret@127.0.0.1",
                "http://127.0.0.1:1/#token=secret",
                "http://127.0.0.1:1/?token=secret"
            })
    void neverPrintsPasswordOrTokenOfUrl(String address) {
        for (String action : List.of("--show", "--console", "--release=17 --reason=x")) {
            CommandRun run = CommandRun.of(("--show-url " + address + " --verbose " + action).split(" "));
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.out() + run.err()).contains("127.0.0.1").doesNotContain("secret");
            assertThat(run.err().lines()).hasSize(1);
        }
        String withPassword = url.replace("//", "//ops:secret@");
        assertThat(CommandRun.of("--show-url", withPassword, "--show", "broken").err())
                .isEqualTo("flom: " + url + "/locks/broken responded with HTTP status 500: answer to /locks/broken\n");
    }

    @Test
    void sendsUrlCredentialsAsBasicAuthorization() {
        String withPassword = url.replace("//", "//ops:secret@");
        assertThat(CommandRun.of("--show-url", withPassword, "--release=17", "--reason=x")
                        .exitStatus())
                .isZero();
        assertThat(requests).containsExactly("DELETE /api/v1/locks/17?reason=x Basic b3BzOnNlY3JldA==");
    }

    @Test
    void suggestsTheServersHostOnlyIfLoopbackWasNotTried() {
        SystemRequirements.requireAddresses("127.0.0.2");
        String advice = "run this command on the server's host";
        assertThat(CommandRun.of("--show-url", "http://127.0.0.2:1", "--show").err())
                .contains(advice);
        assertThat(CommandRun.of("--show-url", "http://127.0.0.1:1", "--show").err())
                .doesNotContain(advice);
    }

    @Test
    void triesUrlsInOrderUntilOneIsReachable() {
        CommandRun run = CommandRun.of("--show-url", "http://127.0.0.1:1," + url + ",http://127.0.0.1:2", "--show");
        assertThat(run).isEqualTo(new CommandRun(0, "answer to /locks\n", ""));
        assertThat(requests).hasSize(1);
        assertThat(CommandRun.of("--show-url", "http://127.0.0.1:1,http://127.0.0.1:2", "--show")
                        .err())
                .startsWith("flom: the HTTP API at http://127.0.0.1:1/locks cannot be reached: ")
                .contains(", nor http://127.0.0.1:2/locks: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "203.0.113.1:28015,203.0.113.2,[2001:db8::3]:28016"
                        + " | http://203.0.113.1:8080 http://203.0.113.2:8080 http://[2001:db8::3]:8080",
                "203.0.113.1 | http://203.0.113.1:8080",
                "127.0.0.2 | http://127.0.0.1:8080 http://127.0.0.2:8080",
                " | http://127.0.0.1:8080"
            })
    void derivesDefaultUrlsFromServerHosts(String hosts, String urls) throws CommandFailure {
        CommandSettings settings = new CommandSettings(CommandLine.parse(), Action.SHOW);
        settings.unicastAddress = hosts;
        CommandContext context = CommandContext.ofProcess();
        assertThat(new ServiceHttp(settings, context)
                        .services().stream().map(ServiceUrl::toString).toList())
                .containsExactly(urls.split(" ", -1));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES)
    void stopsWatchingWhenStdoutIsClosed() {
        OutputStream pipe = new OutputStream() {
            private int lines;

            @Override
            public void write(int b) throws IOException {
                lines += b == '\n' ? 1 : 0;
                if (lines > 2) {
                    throw new IOException("Broken pipe");
                }
            }
        };
        CommandContext context = new CommandContext(
                Map.of("FLOM_SHOW_URL", url), home, "tester", home, home, List.of(), new Output(pipe, pipe), false);
        assertThat(new FlomCommand(context).run(new String[] {"--show", "--watch"}))
                .isZero();
        assertThat(requests).hasSize(3);
    }
}
