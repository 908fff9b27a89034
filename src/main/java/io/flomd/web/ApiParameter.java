package io.flomd.web;

import io.flomd.text.TimeWithUnit;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parameter of a route, with its parser and its OpenAPI description.
 *
 * @param allowed human-readable description of the valid values
 * @param schema valid values in OpenAPI
 * @param reader converts a text to a value; returns null if the text is invalid
 */
public record ApiParameter<T>(
        String name,
        String description,
        String allowed,
        boolean required,
        ObjectNode schema,
        Function<String, @Nullable T> reader) {
    /** Maximum length of a text, in characters. */
    public static final int MAX_TEXT = 1_000;

    public static <T> ApiParameter<T> form(
            String name, String description, String allowed, String pattern, Function<String, @Nullable T> reader) {
        return new ApiParameter<>(
                name, description, allowed, false, schema("string").put("pattern", pattern), reader);
    }

    public static ApiParameter<String> text(String name, String description) {
        return new ApiParameter<>(
                name,
                description,
                "at most " + MAX_TEXT + " characters",
                false,
                schema("string").put("maxLength", MAX_TEXT),
                text -> text.length() > MAX_TEXT ? null : text);
    }

    /** Returns a parameter for a text that is not blank. */
    public static ApiParameter<String> text(String name, String description, int maxLength) {
        return new ApiParameter<>(
                name,
                description,
                "1 to " + maxLength + " characters",
                false,
                schema("string").put("minLength", 1).put("maxLength", maxLength),
                text -> text.isBlank() || text.length() > maxLength ? null : text);
    }

    /**
     * Returns a parameter for a number of up to 64 bits. OpenAPI declares the parameter as a string, because not every
     * programming language can represent a 64-bit number.
     */
    public static ApiParameter<Long> digits(String name, String description, String allowed) {
        return form(name, description, allowed, "^[0-9]{1,19}$", ApiParameter::whole);
    }

    private static @Nullable Long whole(String text) {
        try {
            return text.matches("[0-9]{1,19}") ? Long.valueOf(text) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    public static ApiParameter<Long> number(String name, String description, long min, long max) {
        ObjectNode schema =
                schema("integer").put("format", "int64").put("minimum", min).put("maximum", max);
        return new ApiParameter<>(name, description, min + " to " + max, false, schema, text -> {
            try {
                long number = Long.parseLong(text);
                return number < min || number > max ? null : number;
            } catch (NumberFormatException e) {
                return null;
            }
        });
    }

    /** Returns a parameter for a time with its unit, such as {@code 500ms} or {@code 1.5h}; 0 needs no unit. */
    public static ApiParameter<Duration> time(String name, String description, Duration min, Duration max) {
        String range = TimeWithUnit.of(min.toMillis()) + " to " + TimeWithUnit.of(max.toMillis());
        String allowed = range + ", with a unit: 500ms, 30s, 10m, 2h, 1d";
        return form(name, description, allowed, "^(0|[0-9]+(\\.[0-9]+)?(ms|s|m|h|d))$", text -> {
            BigDecimal millis = text.equals("0") ? BigDecimal.ZERO : TimeWithUnit.millis(text);
            return millis == null
                            || millis.compareTo(BigDecimal.valueOf(min.toMillis())) < 0
                            || millis.compareTo(BigDecimal.valueOf(max.toMillis())) > 0
                    ? null
                    : Duration.ofMillis(millis.longValue());
        });
    }

    public static <T> ApiParameter<T> choice(String name, String description, List<T> values) {
        List<String> texts = values.stream().map(String::valueOf).toList();
        ObjectNode schema = schema("string");
        texts.forEach(schema.putArray("enum")::add);
        return new ApiParameter<>(
                name,
                description,
                String.join(", ", texts),
                false,
                schema,
                text -> texts.contains(text) ? values.get(texts.indexOf(text)) : null);
    }

    public static ObjectNode schema(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    /** Returns a copy of a parameter with a pattern that also accepts this word. */
    public ApiParameter<T> or(String word, T value) {
        return form(
                name,
                description,
                allowed + ", or " + word,
                schema.path("pattern").asString() + "|^" + word + "$",
                text -> text.equals(word) ? value : reader.apply(text));
    }

    public ApiParameter<T> asRequired() {
        return new ApiParameter<>(name, description, allowed, true, schema, reader);
    }

    /**
     * Returns a copy of this parameter that accepts several values, as a repeated form field or a JSON array. A single
     * JSON string is also accepted. The schema declares only the array form, because OpenAPI Generator would otherwise
     * not generate a list type.
     */
    public ApiParameter<T> repeated(int max) {
        ObjectNode several = schema("array").put("maxItems", max);
        several.set("items", schema);
        return new ApiParameter<>(name, description, allowed, required, several, reader);
    }

    int maxValues() {
        return schema.path("maxItems").asInt(1);
    }

    /** @throws ApiProblem if the text is invalid */
    T read(String text) {
        T value = reader.apply(text);
        if (value == null) {
            throw ApiProblem.parameter(name, text, allowed);
        }
        return value;
    }
}
