package io.flomd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.testing.MostlyWaits;
import io.flomd.testing.ScriptedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replays recorded server behaviours, and checks that flom reacts as the original FLoM command did, except for its
 * known bugs.
 */
@MostlyWaits
class RecordedServerRepliesTest {
    private static final String RECORDING = "/transcripts/client_reactions_to_fake_server.json";

    /**
     * The cases in which the original command mistakes a refusal for a grant, with the message that flom prints
     * instead.
     */
    private static final Map<String, String> FIXED_REFUSALS =
            Map.of("16/1 then 24/4", "Resource already locked, the lock cannot be obtained\n");

    /** This case depends on timing, so it is skipped here and covered by {@link LockedCommandRunnerTest}. */
    private static final String SERVER_CLOSES_WHILE_THE_COMMAND_RUNS = "16/0, server closes while the command runs";

    /**
     * In this case the original command fails, whereas flom retries. The case is skipped here and covered by
     * {@code ServerSearchTest}.
     */
    private static final String SERVER_CLOSES_WHILE_THE_COMMAND_WAITS = "16/1 then close";

    private static final Set<String> TESTED_ELSEWHERE =
            Set.of(SERVER_CLOSES_WHILE_THE_COMMAND_RUNS, SERVER_CLOSES_WHILE_THE_COMMAND_WAITS);

    @TempDir
    Path dir;

    @TestFactory
    Stream<DynamicTest> behavesLikeOriginalFlomWhenGivenRecordedServerReplies() throws IOException {
        JsonNode recording;
        try (var in = getClass().getResourceAsStream(RECORDING)) {
            recording = JsonMapper.builder().build().readTree(in);
        }
        return StreamSupport.stream(recording.spliterator(), false)
                .filter(row -> !TESTED_ELSEWHERE.contains(row.get("name").asString()))
                .map(row -> DynamicTest.dynamicTest(row.get("name").asString(), () -> check(row)));
    }

    private void check(JsonNode row) throws IOException {
        String name = row.get("name").asString();
        Path ran = dir.resolve("ran-" + Integer.toHexString(name.hashCode()));
        CommandRun run;
        List<String> received;
        try (ScriptedServer server = new ScriptedServer(script(row))) {
            run = CommandRun.at(
                    server.port(), "-r", "fake", "--", "sh", "-c", "printf '%s' \"${1-none}\" > '" + ran + "'", "sh");
            received = List.copyOf(server.received());
        }
        run = run.asTheOriginal();
        boolean isFixed = FIXED_REFUSALS.containsKey(name);
        if (isFixed) {
            assertThat(run.err()).isEqualTo(FIXED_REFUSALS.get(name));
            assertThat(run.exitStatus()).isEqualTo(98);
            assertThat(ran).doesNotExist();
            return;
        }
        assertThat(run.exitStatus()).isEqualTo(row.get("exit").asInt());
        assertThat(run.err().stripTrailing())
                .isEqualTo(row.get("stderr").asString().stripTrailing());
        assertThat(Files.exists(ran)).isEqualTo(row.get("command_ran").asBoolean());
        if (Files.exists(ran)) {
            JsonNode element = row.get("element");
            assertThat(ran).hasContent(element.isNull() ? "none" : element.asString());
        }
        List<String> expected = new ArrayList<>();
        for (JsonNode message : row.get("client_sent")) {
            // Skip the recording's notes on socket events, which are not messages.
            if (message.asString().startsWith("<")) {
                expected.add(message.asString());
            }
        }
        assertThat(withoutOurAttributes(received)).isEqualTo(withoutPeerId(expected));
    }

    private static List<ScriptedServer.Step> script(JsonNode row) {
        List<ScriptedServer.Step> script = new ArrayList<>();
        for (JsonNode step : row.get("server_sends")) {
            if (step.isNumber()) {
                script.add(new ScriptedServer.Pause((long) (step.asDouble() * 1000)));
            } else if (step.asString().equals("close")) {
                script.add(new ScriptedServer.Close());
            } else {
                script.add(new ScriptedServer.Send(step.asString()));
            }
        }
        return script;
    }

    /**
     * Removes the attributes that only flomd's client sends: token, process and task. All other bytes must match the
     * recording.
     */
    private static List<String> withoutOurAttributes(List<String> messages) {
        return withoutPeerId(messages).stream()
                .map(message -> message.replaceAll(
                        " token=\"1\"( process=\"[^\"]*\")?( task=\"[^\"]*\")?( from=\"[^\"]*\")?( promise=\"0\")?"
                                + "( stop=\"7000\" outlives=\"1\")?",
                        ""))
                .toList();
    }

    private static List<String> withoutPeerId(List<String> messages) {
        return messages.stream()
                .map(message -> message.replaceAll("<session peerid=\"[0-9a-f]*\"/>", "<session/>"))
                .toList();
    }
}
