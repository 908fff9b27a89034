package io.flomd.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.FlomApplication;
import io.flomd.cli.CommandRun;
import io.flomd.cli.terminal.CommandContext;
import io.flomd.cli.terminal.Output;
import io.flomd.server.FlomServer;
import io.flomd.server.TestClient;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests the commands that run on the same host as the service, and authenticate with its operator token file. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class HostTokenTest {
    private static final Pattern LINK = Pattern.compile("(http://127\\.0\\.0\\.1:\\d+/)#token=([A-Za-z0-9_-]{43})\n");

    @TempDir
    private Path home;

    private ConfigurableApplicationContext service;
    private String port;
    private Path file;

    @BeforeEach
    void start() {
        service = start(home.resolve("run").toString());
        port = service.getEnvironment().getRequiredProperty("local.server.port");
        file = home.resolve("run").resolve("token-" + port);
    }

    @AfterEach
    void stop() {
        service.close();
    }

    private static ConfigurableApplicationContext start(String tokenDirectory) {
        return new SpringApplication(FlomApplication.class)
                .run(
                        "--server.port=0",
                        "--flom.daemon.unicast-port=0",
                        "--flom.discovery.enabled=false",
                        "--flom.admin.token-directory=" + tokenDirectory);
    }

    private CommandRun flom(String... words) {
        return CommandRun.in(home, Map.of("FLOM_SHOW_URL", "http://127.0.0.1:" + port), words);
    }

    @Test
    void putsOperatorTokenInConsoleLinkButNotInLog(CapturedOutput output) throws Exception {
        SystemRequirements.requireProc();
        CommandRun run = flom("--console");
        assertThat(run.err()).isEmpty();
        Matcher link = LINK.matcher(run.out());
        assertThat(link.matches()).as(run.out()).isTrue();
        assertThat(link.group(1)).contains(":" + port + "/");
        assertThat(roleOf(link.group(2))).contains("\"role\":\"operator\"");
        assertThat(roleOf(link.group(2).substring(1))).contains("wrong-token");
        await().untilAsserted(() -> assertThat(output).contains("flom --console --show-url=http://127.0.0.1:" + port));
        assertThat(output).doesNotContain(link.group(2));
    }

    /**
     * Simulates a request that does not come from the service's host, such as one that arrives through a container's
     * published port.
     */
    @Test
    void tellsUnauthenticatedRemoteClientHowToGetAccessToken() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/locks"))
                .header("X-Forwarded-For", "192.0.2.7")
                .build();
        HttpResponse<String> answer = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(401);
        assertThat(answer.body())
                .contains(
                        "this request requires a token with the reader role: send the reader token"
                                + " (flom.admin.reader-token or its file) as 'Authorization: Bearer TOKEN', or, to use the console, run flom --console");
    }

    private String roleOf(String token) throws IOException, InterruptedException {
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/info"))
                                .header("Authorization", "Bearer " + token)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void revokesLockUsingLocalTokenFile() throws IOException {
        SystemRequirements.requireProc();
        try (TestClient holder = new TestClient(
                Objects.requireNonNull(service.getBean(FlomServer.class).address()))) {
            holder.lock("nightly");
            Matcher token = Pattern.compile("\"token\" ?: ?\"?(\\d+)")
                    .matcher(flom("--show", "nightly", "--json").out());
            assertThat(token.find()).isTrue();
            CommandRun run = flom("--release", token.group(1), "--reason", "it hangs");
            assertThat(run.err()).isEmpty();
            assertThat(run.exitStatus()).isZero();
            assertThat(holder.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void ignoresTokenFileThatIsUnsafeOrMalformed() throws IOException {
        SystemRequirements.requireProc();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw--w----"));
        assertNeedsAToken();
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertThat(flom("--console").exitStatus()).isZero();
        Path elsewhere = Files.move(file, home.resolve("elsewhere"));
        Files.createSymbolicLink(file, elsewhere);
        assertNeedsAToken();
        Files.delete(file);
        assertNeedsAToken();
        Files.writeString(file, "text that is no token, but must not leave this host either");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        assertNeedsAToken();
    }

    /** If no process listens on the port, flom uses the token file only if the calling user owns that file. */
    @Test
    void ignoresStaleTokenFileOfAnotherUser() throws Exception {
        Files.createLink(home.resolve("run").resolve("token-1"), file);
        String user = Files.getOwner(file).getName();
        for (String login : List.of(user, "nobody-" + user)) {
            CommandContext context = new CommandContext(
                    Map.of(), home, login, home, home.resolve("run"), List.of(), Output.ofProcess(), false);
            assertThat(HostToken.of(InetAddress.getLoopbackAddress(), 1, context) != null)
                    .isEqualTo(login.equals(user));
        }
    }

    private void assertNeedsAToken() {
        for (String[] words : List.of(new String[] {"--console"}, new String[] {"--release=1", "--reason=x"})) {
            CommandRun run = flom(words);
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err())
                    .contains(" requires a token. Run flom on the server's host or in its container, as root or as ")
                    .endsWith("or set FLOM_TOKEN\n");
        }
    }

    @Test
    void serverDeletesOnlyItsOwnTokenFileOnShutdown() {
        Path other = home.resolve("run");
        try (ConfigurableApplicationContext second = start(other.toString())) {
            String secondPort = second.getEnvironment().getRequiredProperty("local.server.port");
            service.close();
            assertThat(other).isDirectoryContaining("glob:**/token-" + secondPort);
            assertThat(file).doesNotExist();
        }
        assertThat(other).isEmptyDirectory();
    }

    @Test
    void serviceStartsWithWarningWhenTokenDirectoryIsUnusable(CapturedOutput output) throws IOException {
        Path noFolder = Files.writeString(home.resolve("none"), "");
        service.close();
        service = start(noFolder.toString());
        assertThat(service.getBean(FlomServer.class).port()).isPositive();
        await().untilAsserted(() -> assertThat(output.getOut().lines().filter(line -> line.contains(" WARN ")))
                .singleElement()
                .asString()
                .contains(noFolder.toString())
                .contains("flom.admin.token-directory"));
    }

    @Test
    void refusesToRevokeLockWhenAdminTokenDirectoryIsNotSet() {
        try (ConfigurableApplicationContext without = start("")) {
            port = without.getEnvironment().getRequiredProperty("local.server.port");
            CommandRun run = flom("--release=1", "--reason=x");
            assertThat(run.exitStatus()).isEqualTo(99);
            assertThat(run.err()).startsWith("flom: HTTP status 403: ").contains("flom.admin.token-directory");
        }
    }
}
