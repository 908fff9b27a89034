package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.flomd.network.RunningProcess;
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
    private static final Duration LIMIT = Duration.ofMinutes(2);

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
    void structuredLogHasPeerAndSessionFields() throws Exception {
        try (TestClient bad = new TestClient(ServiceProcess.locks(log()))) {
            bad.send("\"no\nmessage\"</msg>");
            JsonNode line = awaitLine("sent an invalid message");
            assertThat(line.get("peer").asString()).isEqualTo("127.0.0.1:" + bad.socket.getLocalPort());
            assertThat(line.get("session").asString()).startsWith("0-");
            assertThat(line.get("log").get("level").asString()).isEqualTo("WARN");
        }
    }

    /** The client is a real command, because only a client that names its process can collide with a field of ECS. */
    @Test
    void everyMessageAboutRevokedLockHasFieldsOfItsHolder() throws Exception {
        try (RunningProcess command = hold("nightly")) {
            JsonNode holder =
                    ask("GET", "/api/v1/resources/nightly").get("holders").get(0);
            ask("DELETE", "/api/v1/locks/" + holder.get("token").asString() + "?reason=test");

            for (String message : List.of(
                    "released nightly with token",
                    "lost its lock on nightly and its connection",
                    "lost its lock on nightly: revoked")) {
                JsonNode line = awaitLine(message);
                assertThat(line.path("resource").asString()).as(message).isEqualTo("nightly");
                assertThat(line.path("peer").asString()).as(message).startsWith("127.0.0.1:");
                assertThat(line.get("peer")).as(message).isEqualTo(holder.requiredAt("/client/address"));
                assertThat(line.get("session")).as(message).isEqualTo(holder.required("session"));
                assertThat(line.path("flom_process").asString()).as(message).endsWith("[" + command.pid() + "]");
            }
            assertThat(command.awaitEnd(LIMIT)).isNotZero();
        }
    }

    /** Starts {@code flom} with a long-running command, and waits until it holds the lock. */
    private static RunningProcess hold(String resource) throws IOException {
        RunningProcess command = RunningProcess.start(
                "flom",
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-jar",
                        Path.of("target", "flom.jar").toString(),
                        "--unicast-address=127.0.0.1",
                        "--unicast-port=" + ServiceProcess.locks(log()).getPort(),
                        "--resource-name=" + resource,
                        "--",
                        "sh",
                        "-c",
                        "echo got it; exec sleep 300"));
        command.await("that it has the lock", LIMIT, "got it"::equals);
        return command;
    }

    /** Returns the log without its last line if that is still being written. */
    private static String log() throws IOException {
        String text = Files.readString(folder.resolve("log"));
        return text.substring(0, text.lastIndexOf('\n') + 1);
    }

    /** Waits for the first log line whose message contains the text. Fails if an earlier line is not valid JSON. */
    private static JsonNode awaitLine(String text) {
        return await(text)
                .atMost(LIMIT)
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
