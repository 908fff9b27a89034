package io.flomd.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.server.TestClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The log of a real server as programs read it: one object a line, with who it is about in fields. */
class StructuredLogIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String OPERATOR = "the-token-of-operators-in-this-test";

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void linesAboutClientsHavePeerSessionAndResourceAsFields() throws Exception {
        Process process = ServiceProcess.ofPlainJar(
                        List.of(), "--logging.structured.format.console=ecs", "--flom.admin.operator-token=" + OPERATOR)
                .start();
        try (BufferedReader log =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            URI http = URI.create("http://127.0.0.1:" + port(line(log, "HTTP on 127\\.0\\.0\\.1 port (\\d+)")));
            InetSocketAddress locks = new InetSocketAddress(
                    "127.0.0.1", port(line(log, "listening for locks on tcp 127\\.0\\.0\\.1:(\\d+)")));
            try (TestClient bad = new TestClient(locks);
                    TestClient holder = new TestClient(locks)) {
                bad.send("\"no\nmessage\"</msg>");
                JsonNode line = line(log, "sent no message of the protocol").fields();
                assertThat(line.get("peer").asString()).isEqualTo("127.0.0.1:" + bad.socket.getLocalPort());
                assertThat(line.get("session").asString()).startsWith("0-");
                assertThat(line.get("log").get("level").asString()).isEqualTo("WARN");

                holder.lock("nightly");
                String token = JSON.readTree(ask("GET", http.resolve("/api/v1/resources/nightly")))
                        .get("holders")
                        .get(0)
                        .get("token")
                        .asString();
                ask("DELETE", http.resolve("/api/v1/locks/" + token + "?reason=test"));
                JsonNode lost = line(log, "loses its lock of nightly").fields();
                assertThat(lost.get("resource").asString()).isEqualTo("nightly");
                assertThat(lost.get("peer").asString()).isEqualTo("127.0.0.1:" + holder.socket.getLocalPort());
            }
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private record Line(JsonNode fields, Matcher message) {}

    /** The next line whose message has this in it. Every line is an object. */
    private static Line line(BufferedReader log, String pattern) throws IOException {
        while (true) {
            JsonNode fields = JSON.readTree(Objects.requireNonNull(log.readLine(), "the server has ended"));
            Matcher message =
                    Pattern.compile(pattern).matcher(fields.get("message").asString());
            if (message.find()) {
                return new Line(fields, message);
            }
        }
    }

    private static int port(Line line) {
        return Integer.parseInt(line.message.group(1));
    }

    private static String ask(String method, URI address) throws IOException, InterruptedException {
        HttpResponse<String> answer = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(address)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .header("Authorization", "Bearer " + OPERATOR)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }
}
