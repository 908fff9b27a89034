package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;

import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
import io.flomd.client.LockNotAcquiredException;
import io.flomd.client.LockRequest;
import io.flomd.client.OncePer;
import io.flomd.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class JobHandlersTest {
    private final ApiServer api = new ApiServer();

    @AfterEach
    void stop() {
        api.close();
    }

    private int run(String name, String command) {
        return CommandRun.at(api.server.address().getPort(), "-r", name, "--once-per=day", "--run-id=first", command)
                .exitStatus();
    }

    private CommandRun operator(String... words) {
        return CommandRun.in(
                Path.of("/nonexistent"),
                Map.of("FLOM_SHOW_URL", api.origin(), "FLOM_TOKEN", ApiServer.OPERATOR),
                words);
    }

    private JsonNode get(String path) {
        return api.askAsOperator("GET", "/api/v1/jobs" + path).body();
    }

    @Test
    void listsJobsInPagesAndFiltersThem() {
        run("a", "true");
        run("b", "false");
        JsonNode first = get("?limit=1");
        assertThat(first.findValuesAsString("state")).containsExactly("ok");
        assertThat(first.path("persistent").asBoolean()).isFalse();
        assertThat(get("?cursor=" + first.path("next").asString()).findValuesAsString("name"))
                .containsExactly("b");
        assertThat(get("?failing=true").findValuesAsString("status")).containsExactly("1");
    }

    @Test
    void commandShowsRunsAndForgetsThem() {
        run("/a/b", "false");
        assertThat(operator("--show", "/a/b").out())
                .contains("Job /a/b, once per day: failed", "failed (1)", "in memory");
        assertThat(JsonMapper.shared()
                        .readTree(operator("--show", "/a/b", "--json").out())
                        .at("/job/runs/0/id")
                        .asString())
                .isEqualTo("first");
        assertThat(operator("--forget", "/a/b", "--reason=retired").exitStatus())
                .isZero();
        assertThat(operator("--forget", "/a/b", "--reason=retired").err()).contains("no record of job '/a/b'");
        assertThat(run("/a/b", "true")).isZero();
    }

    @Test
    void commandForgetsAllJobsBelowAPathThatAreNotRunning() throws InterruptedException {
        List.of("/r/1", "/r/2/x", "/rest").forEach(name -> run(name, "true"));
        assertThat(operator("--forget", "/r", "--reason=bug").err()).contains("no record of job '/r'");
        try (FlomClient client = new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1", api.server.address().getPort()))
                .lease(Duration.ofMinutes(1))
                .build())) {
            client.runOnce(LockRequest.ofText("/r/3"), OncePer.runId("first"), lock -> {
                CommandRun forget = operator("--forget", "/r/", "--reason=bug");
                assertThat(forget.out()).contains("at or below /r (2)");
                assertThat(forget.err()).contains("are running (1)");
                assertThat(forget.exitStatus()).isEqualTo(99);
            });
        }
        assertThat(operator("--forget", "/r/", "--reason=bug").exitStatus()).isZero();
        assertThat(get("").findValuesAsString("name")).containsExactly("/rest");
        assertThat(operator("--forget", "/r/", "--reason=bug").err()).contains("no record of a job at or below '/r'");
    }

    @Test
    void commandNamesTheRemedyIfAJobWithSeveralExpressionsHasFailed() {
        int port = api.server.address().getPort();
        CommandRun.at(port, "-r", "/e/x", "--once-per=0 3 1 1 *", "false");
        assertThat(operator("--jobs", "--failing").out()).doesNotContain("--forget");
        CommandRun.at(port, "-r", "/e/x", "--once-per=0 4 1 1 *", "true");
        assertThat(operator("--jobs", "--failing").out()).contains("edited or removed", "--forget");
        assertThat(operator("--show", "/e/x").out()).contains("edited or removed");
        assertThat(operator("--pause", "/e/", "--for=1h", "--reason=x").out()).startsWith("Paused /e (1 job)");
    }

    @Test
    void refusesToForgetRunningJob() throws InterruptedException {
        try (FlomClient client = new FlomClient(ClientSettings.builder(
                        ServerAddress.tcp("127.0.0.1", api.server.address().getPort()))
                .lease(Duration.ofMinutes(1))
                .build())) {
            client.runOnce(
                    LockRequest.ofText("a"),
                    OncePer.runId("first"),
                    lock -> assertThat(api.askAsOperator("DELETE", "/api/v1/jobs/a?reason=x")
                                    .status())
                            .isEqualTo(409));
        }
        assertThat(get("/a").path("state").asString()).isEqualTo("ok");
    }

    @Test
    void listsFailingJobsFirstOnAllPagesAndFiltersByName() {
        run("xa", "true");
        run("xb", "false");
        run("xc", "false");
        run("y", "false");
        List<String> names = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = get("?sort=failing&contains=x&limit=1" + cursor);
            assertThat(page.path("total").asInt()).isEqualTo(3);
            names.addAll(page.findValuesAsString("name"));
            cursor = page.has("next") ? "&cursor=" + page.path("next").asString() : "";
        } while (!cursor.isEmpty());
        assertThat(names).containsExactly("xb", "xc", "xa");
    }

    @Test
    void commandListsJobsAndItsCheckIsSilentUntilOneFails() {
        run("/good", "true");
        assertThat(operator("--jobs", "--failing")).isEqualTo(new CommandRun(0, "", ""));
        run("/bad", "false");
        CommandRun check = operator("--jobs", "--failing");
        assertThat(check.out())
                .containsPattern("/bad +failed +never +first +failed [(]1[)] +day")
                .hasLineCount(2);
        assertThat(check.exitStatus()).isEqualTo(93);
        assertThat(operator("--jobs", "--failing", "--status=failed=2")).isEqualTo(new CommandRun(2, check.out(), ""));
        assertThat(operator("--jobs").exitStatus()).isZero();
        assertThat(JsonMapper.shared()
                        .readTree(operator("--jobs", "--json").out())
                        .path("items"))
                .isEqualTo(get("").path("items"));
    }

    @Test
    void checkOfNamedJobsSelectsThemAndFailsForAnUnknownName() {
        run("/db/good", "true");
        run("/bad", "false");
        assertThat(operator("--jobs", "--failing", "/db", "db/good")).isEqualTo(new CommandRun(0, "", ""));
        CommandRun check = operator("--jobs", "--failing", "/db/good", "/d", "bad");
        assertThat(check.out())
                .containsPattern("/bad +failed")
                .containsPattern("/d +unknown")
                .hasLineCount(3);
        assertThat(check.exitStatus()).isEqualTo(93);
        assertThat(operator("--jobs", "/db", "--failing").exitStatus()).isEqualTo(99);
    }

    @Test
    void pauseOfAPathSilencesItsJobsUntilTheyAreResumed() throws InterruptedException {
        run("/db/vacuum", "true");
        assertThat(operator("--pause", "/db", "--for", "2h", "--reason", "größere <Platten>")
                        .out())
                .contains("Paused /db (1 job) until");
        int port = api.server.address().getPort();
        String yearly = "--once-per=0 3 1 1 *";
        assertThat(CommandRun.at(port, "-r/db/vacuum", yearly, "false")).isEqualTo(new CommandRun(92, "", ""));
        assertThat(CommandRun.at(port, "-r/db/new", yearly, "--status=paused=0", "false"))
                .isEqualTo(new CommandRun(0, "", ""));
        try (FlomClient client = new FlomClient(ClientSettings.builder(ServerAddress.tcp("127.0.0.1", port))
                .lease(Duration.ofMinutes(1))
                .build())) {
            LockRequest job = LockRequest.ofText("/db/java");
            assertThat(client.runOnce(job, OncePer.period("day"), lock -> fail("it has run")))
                    .isFalse();
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> client.runOnce(job, OncePer.runId("owed"), lock -> fail("it has run")))
                    .withMessageContainingAll("is paused until", "größere <Platten>");
        }
        assertThat(operator("--show", "/db/vacuum").out())
                .contains("once per 0 3 1 1 *: paused", "with /db: größere <Platten>")
                .containsPattern("-01-01T03:00 +paused +größere <Platten>");
        assertThat(operator("--jobs", "--failing")).isEqualTo(new CommandRun(0, "", ""));
        assertThat(operator("--resume", "/db/vacuum").err()).contains("resume '/db' instead");
        assertThat(operator("--resume", "/db").out()).contains("(3 jobs)");
        assertThat(CommandRun.at(port, "-r/db/vacuum", yearly, "false").exitStatus())
                .isOne();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --pause=/a --reason=x            | requires --for
            --pause=/a --for=1h              | requires --reason
            --pause=/a --for=0 --reason=x    | 1s to 365d
            --pause=/b --for=1h --reason=x   | no record of a job at or below
            --resume=/a                      | is not paused
            --resume=/a --for=1h             | --for has no effect
            """)
    void refusesAPauseThatWouldNotDoWhatItSays(String words, String reason) {
        run("/a", "true");
        CommandRun refused = operator(words.split(" "));
        assertThat(refused.err()).contains(reason);
        assertThat(refused.exitStatus()).isEqualTo(99);
    }
}
