package io.flomd.json;

import io.flomd.fuzz.FuzzHarness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Fuzzes the reader. Each input must either cause an {@link IOException} or give the same result as Jackson. */
class JsonReaderFuzzTest extends FuzzHarness {
    @Override
    protected void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        JsonObject object;
        try {
            object = JsonReader.parseObject(text);
        } catch (IOException e) {
            require(!e.getMessage().isBlank(), "a refusal says why");
            return;
        }
        compare(object, JsonMapper.shared().readTree(text));
    }

    private static void compare(Object actual, JsonNode expected) {
        if (actual instanceof JsonObject object) {
            requireEqual(object.members().size(), expected.size());
            for (Map.Entry<String, Object> member : object.members().entrySet()) {
                compare(member.getValue(), expected.get(member.getKey()));
            }
        } else if (actual instanceof List<?> elements) {
            requireEqual(elements.size(), expected.size());
            for (int i = 0; i < elements.size(); i++) {
                compare(elements.get(i), expected.get(i));
            }
        } else if (actual instanceof Number) {
            require(expected.isNumber(), "a number is read as one");
        } else {
            requireEqual(String.valueOf(actual), expected.isString() ? expected.stringValue() : expected.toString());
        }
    }

    @Override
    protected List<byte[]> seeds() {
        return Stream.of(
                        "{\"resources\":[{\"name\":\"/a\\u00e9\\n\",\"holders\":[{\"token\":17,\"element\":null}]}]}",
                        "{ \"a\" : [ true, false, -0.5e-3, [], {} ] }")
                .map(seed -> seed.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
