package io.flomd.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/**
 * Checks that parameters in headers and bodies are parsed like query parameters and produce the same error messages.
 */
class ApiBodyTest {
    private static final String KEY = "Test-Key";
    private static final ApiParameter<String> HEADER =
            ApiParameter.text(KEY, "Who it is", 10).asRequired();
    private static final ApiParameter<String> NAME =
            ApiParameter.text("name", "What it is", 12_000).asRequired();
    private static final ApiParameter<Long> COUNT = ApiParameter.number("count", "How many", 1, 9);
    private static final ApiParameter<Boolean> FLAG = ApiParameter.choice("flag", "Whether", List.of(true, false));

    private final RouteServer server = new RouteServer(ApiRoute.put("/things", "takeThing", "Takes a thing")
            .header(HEADER)
            .body(NAME, COUNT, FLAG)
            .answer(HttpStatus.CREATED, "Taken", Map.class)
            .answersOnEventLoop(request -> Mono.just(new ApiRoute.Reply(HttpStatus.CREATED, echo(request)))));

    private static Map<String, Object> echo(ApiRequest request) {
        Map<String, Object> given = new LinkedHashMap<>();
        given.put(KEY, request.get(HEADER));
        for (ApiParameter<?> parameter : List.of(NAME, COUNT, FLAG)) {
            Optional<?> value = request.find(parameter);
            value.ifPresent(found -> given.put(parameter.name(), found));
        }
        return given;
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private RouteServer.Answer put(byte[] body, String... headers) throws IOException, InterruptedException {
        return server.ask("PUT", "/things", body, headers);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name=a+b%2Fc%C3%A9&count=2&flag=true",
                "count=2&&name=a b/cé&flag=true&",
                "{\"name\":\"a b/cé\",\"count\":2,\"flag\":true}",
                "\uFEFFname=a+b%2Fc%C3%A9&count=2&flag=true",
                "\uFEFF{\"name\":\"a b/cé\",\"count\":2,\"flag\":true}",
                " {\"flag\":\"true\",\"count\":\"2\",\"name\":\"a b\\/c\\u00e9\"}\n"
            })
    void parsesSameParametersFromFormAndJsonBodies(String body) throws IOException, InterruptedException {
        for (String type :
                List.of("application/x-www-form-urlencoded", "application/json; charset=utf-8", "Application/JSON")) {
            RouteServer.Answer answer = put(utf8(body), KEY, "k", "Content-Type", type);
            assertThat(answer.status()).as(answer.body().toString()).isEqualTo(201);
            assertThat(answer.body().toString())
                    .isEqualTo("{\"Test-Key\":\"k\",\"name\":\"a b/cé\",\"count\":2,\"flag\":true}");
        }
    }

    @Test
    void treatsNullJsonFieldAsMissing() throws IOException, InterruptedException {
        assertThat(put(utf8("{\"name\":\"a\",\"count\":null}"), KEY, "k").body().has("count"))
                .isFalse();
        assertWrong("{\"name\":null}", "name", "1 to 12000 characters");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                         | name  | 1 to 12000 characters
            count=2                    | name  | 1 to 12000 characters
            name=                      | name  | 1 to 12000 characters
            name                       | name  | 1 to 12000 characters
            name=a&name=b              | name  | one value
            name=a&count=              | count | 1 to 9
            name=a&count=10            | count | 1 to 9
            name=a&count=99999999999999999999 | count | 1 to 9
            name=a&count=two           | count | 1 to 9
            name=a&flag=yes            | flag  | true, false
            name=a&colour=red          | colour | name, count, flag
            name=a%2                   | name  | two hexadecimal digits after each %
            name=a%zz                  | name  | two hexadecimal digits after each %
            name=%E9                   | name  | UTF-8 text
            {"name":"a","name":"b"}    | name  | one value
            {"name":["a"]}             | name  | a string, a number, true or false
            {"name":{"a":1}}           | name  | a string, a number, true or false
            {"name":"a","count":2.5}   | count | 1 to 9
            {"name":"a","count":"      | count | name=value&name=value, or a JSON object
            {"name":"a","cou           | body  | name=value&name=value, or a JSON object
            {"name":"a"                | body  | name=value&name=value, or a JSON object
            {"name":"a"} x             | body  | name=value&name=value, or a JSON object
            """)
    void listsAllowedValuesWhenParameterIsInvalid(String body, String parameter, String allowed)
            throws IOException, InterruptedException {
        assertWrong(body, parameter, allowed);
    }

    private void assertWrong(String body, String parameter, String allowed) throws IOException, InterruptedException {
        assertProblem(put(utf8(body), KEY, "k"), parameter, allowed);
    }

    private static void assertProblem(RouteServer.Answer answer, String parameter, String allowed) {
        JsonNode problem = answer.body();
        assertThat(answer.status()).as(problem.toString()).isEqualTo(400);
        assertThat(problem.get("type").asString()).isEqualTo("urn:flomd:problem:bad-parameter");
        assertThat(problem.get("parameter").asString()).isEqualTo(parameter);
        assertThat(problem.get("allowed").asString()).isEqualTo(allowed);
    }

    @Test
    void rejectsUnsupportedContentTypeOrCharsetOrCompression() throws IOException, InterruptedException {
        assertProblem(put("name=é".getBytes(StandardCharsets.ISO_8859_1), KEY, "k"), "name", "UTF-8 text");
        assertProblem(put("{\"name\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1), KEY, "k"), "body", "UTF-8 text");
        String types = "application/x-www-form-urlencoded or application/json, in UTF-8";
        for (String type : List.of("text/xml", "multipart/form-data; boundary=x", "application/json; charset=latin1")) {
            assertProblem(put(utf8("name=a"), KEY, "k", "Content-Type", type), "Content-Type", types);
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(utf8("name=a"));
        }
        assertProblem(put(packed.toByteArray(), KEY, "k", "Content-Encoding", "gzip"), "Content-Encoding", "identity");
    }

    @Test
    void acceptsBodyUpToSizeLimit() throws IOException, InterruptedException {
        String begin = "name=a&count=" + "0".repeat(ApiBody.MAX_BYTES - 14);
        assertThat(put(utf8(begin + "2"), KEY, "k").status()).isEqualTo(201);
        assertProblem(put(utf8(begin + "02"), KEY, "k"), "body", "at most " + ApiBody.MAX_BYTES + " bytes");
    }

    @Test
    void truncatedBodyDoesNotDelayOtherClients() throws IOException, InterruptedException {
        try (Socket socket = server.connect()) {
            socket.getOutputStream()
                    .write(utf8("PUT /api/v1/things HTTP/1.1\r\nHost: localhost\r\n" + KEY
                            + ": k\r\nContent-Length: 100\r\n\r\nname=a"));
        }
        assertThat(put(utf8("name=a"), KEY, "k").status()).isEqualTo(201);
    }

    @Test
    void rejectsMissingOverlongOrRepeatedHeader() throws IOException, InterruptedException {
        assertProblem(put(utf8("name=a")), KEY, "1 to 10 characters");
        assertProblem(put(utf8("name=a"), KEY, "x".repeat(11)), KEY, "1 to 10 characters");
        assertProblem(put(utf8("name=a"), KEY, "k", KEY, "l"), KEY, "one value");
    }

    @Test
    void rejectsQueryParameterThatBelongsInRequestBody() throws IOException, InterruptedException {
        assertProblem(
                server.ask("PUT", "/things?name=a", new byte[0], KEY, "k"),
                "name",
                "this parameter in the body, not in the URL");
        assertProblem(server.ask("PUT", "/things?x=a", new byte[0], KEY, "k"), "x", "no parameters");
    }
}
