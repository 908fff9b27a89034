package io.flomd.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonStreamTest {
    @Test
    void readsFieldsInAnyOrderAndTreatsFieldOfWrongTypeAsEmpty() throws IOException {
        JsonObject object = JsonStream.parseObject("""
                { "list": [{"n": 1}, null, {"n": -2e1}], "token": 9223372036854775807,
                  "inner": {"text": "a"}, "flag": true, "huge": 1e99999, "empty": {} }""");

        assertThat(object.objects("list")).extracting(one -> one.number("n")).containsExactly(1L, -20L);
        assertThat(object.text("token")).isEqualTo("9223372036854775807");
        assertThat(object.object("inner").text("text")).isEqualTo("a");
        assertThat(object.text("flag")).isEmpty();
        assertThat(object.flag("flag")).isTrue();
        assertThat(object.flag("token")).isNull();
        assertThat(object.number("huge")).isZero();
        assertThat(object.object("absent").objects("absent")).isEmpty();
    }

    @Test
    void decodesEscapes() throws IOException {
        String json = "{\"name\":\"\\ud83d\\udc69\\u200d\\t\\n\\/\\\"\\\\u0041\"}";
        assertThat(JsonStream.parseObject(json).text("name")).isEqualTo("\ud83d\udc69\u200d\t\n/\"\\u0041");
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
        assertThatIOException().isThrownBy(() -> JsonStream.parseObject(text));
    }

    @Test
    void rejectsJsonThatIsNestedTooDeeply() throws IOException {
        assertThat(JsonStream.parseObject(nested(JsonStream.MAX_DEPTH))).hasToString(nested(JsonStream.MAX_DEPTH));
        assertThatIOException()
                .isThrownBy(() -> JsonStream.parseObject(nested(JsonStream.MAX_DEPTH + 1)))
                .withMessageContaining("nested more than");
    }

    private static String nested(int depth) {
        return "{\"a\":" + "[".repeat(depth - 1) + "]".repeat(depth - 1) + "}";
    }

    private static String objectOfLength(int length) {
        return "{\"a\":\"" + "x".repeat(length - 8) + "\"}";
    }

    @Test
    void refusesAValueThatIsOneCharacterTooLong() throws IOException {
        assertThat(JsonStream.parseObject(objectOfLength(JsonStream.MAX_VALUE_LENGTH))
                        .text("a"))
                .isNotEmpty();
        assertThatIOException()
                .isThrownBy(() -> JsonStream.parseObject(objectOfLength(JsonStream.MAX_VALUE_LENGTH + 1)))
                .isInstanceOf(JsonTooLongException.class)
                .withMessage("a JSON value is longer than the limit of 1048576 characters");
    }

    @Test
    void appliesSizeLimitToEachValueRatherThanToWholeDocument() throws IOException {
        String longest = objectOfLength(JsonStream.MAX_VALUE_LENGTH - 1);
        String tooLong = objectOfLength(2 * JsonStream.MAX_VALUE_LENGTH);
        JsonStream json = new JsonStream(new StringReader("[" + longest + "," + longest + "," + tooLong + "]"));
        json.beginArray();
        for (int i = 0; i < 2; i++) {
            assertThat(json.hasNext()).isTrue();
            assertThat(json.readObject()).hasToString(longest);
        }
        assertThat(json.hasNext()).isTrue();
        assertThatIOException().isThrownBy(json::readObject).isInstanceOf(JsonTooLongException.class);
    }

    @Test
    void tellsATextThatEndsEarlyFromAnInvalidOne() {
        String whole = "{\"a\": [true, null, -1.5e3, \"\\u00e9\\n\", {}]}";
        for (int length = 0; length < whole.length(); length++) {
            String start = whole.substring(0, length);
            assertThatIOException()
                    .as(start)
                    .isThrownBy(() -> JsonStream.parseObject(start))
                    .withMessage("the JSON text is incomplete");
        }
        for (String invalid : List.of("<html>", "[]", "{\"a\":1,}", "{}{}")) {
            assertThatIOException()
                    .as(invalid)
                    .isThrownBy(() -> JsonStream.parseObject(invalid))
                    .withMessageMatching("unexpected or invalid JSON at line 1 column \\d");
        }
    }

    @Test
    void writesOnlyPrintableAscii() throws IOException {
        String json = "{\"a\":[\"\\u001b\\u007f\\u009b\\u202e\\ud83d\\udc69$1\\\\\",null,9223372036854775807]}";
        assertThat(JsonStream.parseObject(json)).hasToString(json);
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
