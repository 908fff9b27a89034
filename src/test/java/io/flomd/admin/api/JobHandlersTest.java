package io.flomd.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.cli.CommandRun;
import io.flomd.client.ClientSettings;
import io.flomd.client.FlomClient;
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
}
