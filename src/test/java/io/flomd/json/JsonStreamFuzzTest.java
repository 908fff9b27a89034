package io.flomd.json;

import io.flomd.fuzz.FuzzHarness;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.json.JsonMapper;

/** Fuzzes reading and writing. Each input must either cause an {@link IOException} or keep its meaning for Jackson. */
class JsonStreamFuzzTest extends FuzzHarness {
    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNumberLength(Integer.MAX_VALUE)
                            .maxNameLength(Integer.MAX_VALUE)
                            .build())
                    .build())
            .build();

    @Override
    protected void check(byte[] input) {
        String text = new String(input, StandardCharsets.UTF_8);
        JsonObject object;
        try {
            object = JsonStream.parseObject(text);
        } catch (IOException e) {
            require(!e.getMessage().isBlank(), "a refusal says why");
            return;
        }
        String written = object.toString();
        require(written.chars().allMatch(c -> c >= ' ' && c <= '~'), "the written text is printable ASCII");
        // Gson skips a byte order mark, which Jackson refuses in a string.
        requireEqual(MAPPER.readTree(written), MAPPER.readTree(text.replaceFirst("^\uFEFF", "")));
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
