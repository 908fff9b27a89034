package io.flomd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.compatibility.Release;
import io.flomd.testing.FreePorts;
import io.flomd.testing.InMemory;
import io.flomd.testing.Releases;
import io.flomd.testing.SystemRequirements;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs today's clients against the server of the latest release, and the clients of that release against today's
 * server. The programs and examples are always those of the release.
 */
@Tag("system")
@Tag("release")
@Tag("together")
@ParameterizedClass
@EnumSource(OldServerCompatibilityIT.Old.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OldServerCompatibilityIT {
    private static final Duration START_LIMIT = Duration.ofMinutes(3);
    /** The address in those examples that do not leave it to {@code FLOM_URL}. */
    private static final String EXAMPLE_URL = "http://localhost:8080";

    /** The side that belongs to the latest release. */
    enum Old {
        SERVER,
        CLIENTS
    }

    @Parameter
    Old old;

    @TempDir
    private Path folder;

    /** The project folders of the release, and of the build whose clients run. */
    private Path release;

    private Path clients;
    private int port;
    private String url;
    private RunningProcess server;

    @BeforeParameterizedClassInvocation
    void start() {
        release = OtherBuilds.earlierCheckout(Releases.LATEST);
        clients = old == Old.CLIENTS ? release : Path.of("").toAbsolutePath();
        port = FreePorts.one();
        int httpPort = FreePorts.one();
        url = "http://127.0.0.1:" + httpPort;
        List<String> command = new ArrayList<>(List.of(Jvm.program()));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(old == Old.SERVER ? OtherBuilds.earlier(Releases.LATEST) : PackagedService.arguments());
        command.addAll(List.of(
                "--server.port=" + httpPort, "--flom.discovery.enabled=false", "--flom.daemon.unicast-port=" + port));
        server = RunningProcess.start("server", InMemory.unlessStored(command));
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest readiness = HttpRequest.newBuilder(URI.create(url + "/actuator/health/readiness"))
                .build();
        await("a server that is ready")
                .atMost(START_LIMIT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !server.isAlive()
                        || http.send(readiness, HttpResponse.BodyHandlers.discarding())
                                        .statusCode()
                                == 200);
        assertThat(server.isAlive()).as(server::text).isTrue();
    }

    @AfterParameterizedClassInvocation
    void stop() {
        server.close();
    }

    @Test
    void javaProgramsPrintTheirRecordedOutput() throws IOException {
        assertThat(Release.programs()).isNotEmpty();
        for (Release.Program program : Release.programs()) {
            assertThat(Commands.run(program.command(clients.resolve("target/flomd-client.jar"), port)))
                    .as(program.name())
                    .isEqualTo(program.output());
        }
    }

    @Test
    void commandLocksAndReserves() {
        assertThat(flom(0, "-l PR -r /from -r /to -- printenv FLOM_RESOURCE_2")).isEqualTo("/to\n");
        String key = flom(0, "-r /prod --take=5m --reason=deployment").strip();
        assertThat(flom(98, "-r /prod/db -o 0 -- true")).contains("deployment");
        assertThat(flom(0, "--show --show-url=" + url)).contains("/prod", "deployment");
        assertThat(flom(0, "-r /prod/db --under=" + key + " -- echo migrated")).isEqualTo("migrated\n");
        flom(0, "--extend=" + key + "=1m");
        flom(0, "--release-key=" + key);
        flom(0, "-r /prod -o 1m --lease -- true");
    }

    @Test
    void commandRunsAndListsScheduledJobs() {
        String job = "-r /import --once-per=day --run-id=one ";
        flom(1, job + "-- false");
        flom(93, job + "-- true");
        assertThat(flom(93, "--jobs --failing --show-url=" + url)).contains("/import");
        assertThat(flom(0, job + "--retries=1 --retry-after=100ms -- echo repeated"))
                .contains("repeated");
        assertThat(flom(0, job + "-- echo again")).doesNotContain("again");
    }

    @Test
    void pythonClientRunsTheExamplesOfItsPage() throws IOException {
        SystemRequirements.requirePrograms("python3");
        String path = "PYTHONPATH=" + clients.resolve("src/clients/python/src");
        assertExamplesRun("python", "python", "example.py", List.of(path, "python3", "-B"));
    }

    @Test
    void nodeClientRunsTheExamplesOfItsPage() throws IOException {
        SystemRequirements.requirePrograms("node");
        Path modules = Files.createDirectory(folder.resolve("node_modules"));
        Files.createSymbolicLink(modules.resolve("flomd"), clients.resolve("src/clients/node"));
        assertExamplesRun("node", "js", "example.mjs", List.of("node"));
    }

    private void assertExamplesRun(String client, String language, String file, List<String> interpreter)
            throws IOException {
        String page = Files.readString(release.resolve("src/clients/" + client + "/README.md"));
        List<String> examples = Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(page)
                .results()
                .map(block -> block.group(1))
                .toList();
        StringBuilder output = new StringBuilder();
        for (String example : examples) {
            // Both pages have a job with this name, and only the first caller would run it.
            String source = example.replace(EXAMPLE_URL, url).replace("/nightly", "/nightly-" + client);
            List<String> command = new ArrayList<>(List.of("env", "FLOM_URL=" + url));
            command.addAll(interpreter);
            command.add(Files.writeString(folder.resolve(file), source).toString());
            output.append(Commands.run(command));
        }
        assertThat(output)
                .contains(
                        "writing the report with fencing token",
                        "nobody else is changing this order",
                        "both locks or neither",
                        "testing on pixel",
                        "once a day, in one worker");
    }

    /** Runs the command, checks its exit status and returns its output. */
    private String flom(int status, String arguments) {
        List<String> command = new ArrayList<>(List.of(Jvm.program()));
        command.addAll(Jvm.SHORT_LIVED);
        command.addAll(List.of("-jar", clients.resolve("target/flom.jar").toString()));
        command.addAll(List.of(("-a 127.0.0.1 -d 0 -p " + port + " " + arguments).split(" ")));
        Commands.Result result = Commands.attempt(command);
        assertThat(result.status()).as("%s: %s", arguments, result.output()).isEqualTo(status);
        return result.output();
    }
}
