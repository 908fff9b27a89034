package io.flomd.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.flomd.text.EscapedText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import tools.jackson.databind.json.JsonMapper;

/** Serializes API responses as JSON, omitting null members. */
public final class ApiJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .changeDefaultPropertyInclusion(old -> old.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();

    private ApiJson() {}

    /** Returns the time in ISO format (UTC). */
    public static String time(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString();
    }

    public static String write(Object answer) {
        return escapeInvisible(MAPPER.writeValueAsString(answer));
    }

    /**
     * Escapes control characters and bidirectional overrides, which could manipulate a terminal. The JSON must be
     * compact, because line breaks or tabs between its tokens would be escaped too.
     */
    public static String escapeInvisible(String json) {
        if (json.codePoints().noneMatch(EscapedText::isUnprintable)) {
            return json;
        }
        StringBuilder out = new StringBuilder(json.length() + 64);
        json.codePoints().forEach(c -> {
            if (EscapedText.isUnprintable(c)) {
                for (char unit : Character.toChars(c)) {
                    out.append("\\u").append(HexFormat.of().toHexDigits(unit));
                }
            } else {
                out.appendCodePoint(c);
            }
        });
        return out.toString();
    }
}
