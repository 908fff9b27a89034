package io.flomd.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.StringReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonReaderTest {
    @Test
    void readsFieldsInAnyOrderAndTreatsFieldOfWrongTypeAsEmpty() throws IOException {
        JsonObject object = JsonReader.parseObject("""
                { "list": [{"n": 1}, null, {"n": -2e1}], "token": 9223372036854775807,
                  "inner": {"text": "a"}, "flag": true, "empty": {} }""");

        assertThat(object.objects("list")).extracting(one -> one.number("n")).containsExactly(1L, -20L);
        assertThat(object.text("token")).isEqualTo("9223372036854775807");
        assertThat(object.object("inner").text("text")).isEqualTo("a");
        assertThat(object.text("flag")).isEmpty();
        assertThat(object.object("absent").objects("absent")).isEmpty();
    }

    @Test
    void decodesEscapes() throws IOException {
        String json = "{\"name\":\"\\ud83d\\udc69\\u200d\\t\\n\\/\\\"\\\\u0041\"}";
        assertThat(JsonReader.parseObject(json).text("name")).isEqualTo("\ud83d\udc69\u200d\t\n/\"\\u0041");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{\"a\"}",
                "{\"a\":}",
                "{\"a\":1,}",
                "{\"a\":[1,]}",
                "{\"a\":[1}",
                "{\"a\":01}",
                "{\"a\":\"\n\"}",
                "{\"a\":\"\\x\"}",
                "{\"a\":\"\\u12\"}",
                "{\"a\":\"",
                "{}{}",
                "{a:1}"
            })
    void refusesTextThatIsNotAnObject(String text) {
        assertThatIOException().isThrownBy(() -> JsonReader.parseObject(text));
    }

    @Test
    void rejectsJsonThatIsNestedTooDeeply() throws IOException {
        assertThat(JsonReader.parseObject(nested(JsonReader.MAX_DEPTH)).members())
                .hasSize(1);
        assertThatIOException()
                .isThrownBy(() -> JsonReader.parseObject(nested(JsonReader.MAX_DEPTH + 1)))
                .withMessageContaining("nested more than");
    }

    private static String nested(int depth) {
        return "{\"a\":" + "[".repeat(depth - 1) + "]".repeat(depth - 1) + "}";
    }

    @Test
    void appliesSizeLimitToEachValueRatherThanToWholeDocument() throws IOException {
        String longest = '"' + "x".repeat(JsonReader.MAX_VALUE_LENGTH - 2) + '"';
        JsonReader reader = new JsonReader(new StringReader("[" + longest + ",\"next\"," + longest + "]"));
        reader.beginArray();
        assertThat(reader.hasNext()).isTrue();
        assertThat(reader.readString()).hasSize(JsonReader.MAX_VALUE_LENGTH - 2);
        assertThat(reader.hasNext()).isTrue();
        assertThat(reader.readString()).isEqualTo("next");
        assertThat(reader.hasNext()).isTrue();
        // The preceding comma counts toward this value's length, which puts it over the limit.
        assertThatIOException().isThrownBy(reader::readString).withMessageContaining("longer than");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"detail\" : \"a \\\"b\\\"\", \"type\": \"t\"} | t | a \"b\"",
                "{\"error\":\"x\"} | '' | {\"error\":\"x\"}",
                "too many listings | '' | too many listings",
                "<html>Bad Gateway</html> | '' | ''"
            })
    void extractsMessageFromErrorBody(String body, String type, String detail) {
        assertThat(Problem.of(body)).isEqualTo(new Problem(type, detail));
    }
}
