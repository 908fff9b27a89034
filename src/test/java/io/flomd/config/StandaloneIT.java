package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.server.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs a standalone server from the packaged jar, with all listeners enabled and with JSON logging. */
class StandaloneIT {
    private static final String OPERATOR = "the-token-of-operators-in-this-test";

    @TempDir
    private static Path folder;

    private static Process server;

    @BeforeAll
    static void start() throws IOException {
        server = ServiceProcess.ofPlainJar(
                        List.of("-Xlog:class+load:file=" + folder.resolve("classes")),
                        "--management.server.port=0",
                        "--flom.daemon.socket-name=" + folder.resolve("socket"),
                        "--logging.structured.format.console=ecs",
                        "--flom.admin.operator-token=" + OPERATOR)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        awaitLine("is up after");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.destroyForcibly().waitFor();
    }

    /** Unused features must not cost startup time or memory. Some systems even kill a process that probes io_uring. */
    @Test
    void loadsNoRatisOrIoUringClasses() throws IOException {
        assertThat(Files.readAllLines(folder.resolve("classes")))
                .anyMatch(line -> line.contains("io.flomd.engine.StandaloneEngine "))
                .filteredOn(line -> line.contains("org.apache.ratis") || line.contains("netty.channel.uring"))
                .isEmpty();
    }

    @Test
    void structuredLogHasPeerSessionAndResourceFields() throws Exception {
        try (TestClient bad = new TestClient(ServiceProcess.locks(log()));
                TestClient holder = new TestClient(ServiceProcess.locks(log()))) {
            bad.send("\"no\nmessage\"</msg>");
            JsonNode line = awaitLine("sent an invalid message");
            assertThat(line.get("peer").asString()).isEqualTo("127.0.0.1:" + bad.socket.getLocalPort());
            assertThat(line.get("session").asString()).startsWith("0-");
            assertThat(line.get("log").get("level").asString()).isEqualTo("WARN");

            holder.lock("nightly");
            String token = ask("GET", "/api/v1/resources/nightly")
                    .get("holders")
                    .get(0)
                    .get("token")
                    .asString();
            ask("DELETE", "/api/v1/locks/" + token + "?reason=test");
            JsonNode lost = awaitLine("lost its lock on nightly");
            assertThat(lost.get("resource").asString()).isEqualTo("nightly");
            assertThat(lost.get("peer").asString()).isEqualTo("127.0.0.1:" + holder.socket.getLocalPort());
        }
    }

    /** Returns the log without its last line if that is still being written. */
    private static String log() throws IOException {
        String text = Files.readString(folder.resolve("log"));
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    /** Waits for the first log line whose message contains the text. Fails if an earlier line is not valid JSON. */
    private static JsonNode awaitLine(String text) {
        return await(text)
                .atMost(Duration.ofMinutes(2))
                .until(
                        () -> log().lines()
                                .map(JsonMapper.shared()::readTree)
                                .filter(line -> line.get("message").asString().contains(text))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static JsonNode ask(String method, String path) throws IOException, InterruptedException {
        URI address = ServiceProcess.http(log(), path);
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(address)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .header("Authorization", "Bearer " + OPERATOR)
                                .timeout(Duration.ofMinutes(1))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(answer.body());
    }
}
