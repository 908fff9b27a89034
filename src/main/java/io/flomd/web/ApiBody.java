package io.flomd.web;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferLimitException;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;
import reactor.core.publisher.Mono;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the parameters in a request body. The body's first character decides whether it is parsed as a JSON object or
 * as a form. The content type is ignored, because {@code curl -d} sends the form content type for both.
 */
final class ApiBody {
    /** Maximum size of a body. It is enough for the longest resource name in percent-encoding. */
    static final int MAX_BYTES = 16_384;

    private static final String BODY = "body";
    private static final String ALLOWED = "name=value&name=value, or a JSON object";
    private static final Pattern TYPE = Pattern.compile(
            "application/(x-www-form-urlencoded|json)\\s*(;\\s*charset=\"?utf-8\"?\\s*)?", Pattern.CASE_INSENSITIVE);
    /**
     * The UTF-8 byte order mark. Some editors write it at the start of a file, and {@code curl -d @FILE} then sends it
     * as part of the body.
     */
    private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

    private static final int MAX_EXCERPT = 100;

    private ApiBody() {}

    static Mono<MultiValueMap<String, String>> read(ServerHttpRequest request, ApiRoute route) {
        return DataBufferUtils.join(request.getBody(), MAX_BYTES)
                .map(ApiBody::bytes)
                .onErrorMap(failure -> failure instanceof DataBufferLimitException
                        ? ApiProblem.parameter(
                                BODY, "more than " + MAX_BYTES + " bytes", "at most " + MAX_BYTES + " bytes")
                        : ApiProblem.parameter(BODY, "truncated", "as many bytes as the request declares"))
                .defaultIfEmpty(new byte[0])
                .map(bytes -> parameters(request.getHeaders(), bytes, route));
    }

    private static byte[] bytes(DataBuffer buffer) {
        byte[] bytes = new byte[buffer.readableByteCount()];
        buffer.read(bytes);
        DataBufferUtils.release(buffer);
        return bytes;
    }

    private static MultiValueMap<String, String> parameters(HttpHeaders headers, byte[] bytes, ApiRoute route) {
        if (bytes.length == 0) {
            return new LinkedMultiValueMap<>();
        }
        checkType(headers.getFirst(HttpHeaders.CONTENT_TYPE), headers.getFirst(HttpHeaders.CONTENT_ENCODING));
        String saved = new String(bytes, StandardCharsets.ISO_8859_1);
        String text = saved.startsWith(BYTE_ORDER_MARK) ? saved.substring(BYTE_ORDER_MARK.length()) : saved;
        return text.stripLeading().startsWith("{") ? object(text(BODY, text), route) : form(text);
    }

    private static void checkType(@Nullable String type, @Nullable String encoding) {
        if (type != null && !TYPE.matcher(type.strip()).matches()) {
            throw ApiProblem.parameter(
                    HttpHeaders.CONTENT_TYPE, type, "application/x-www-form-urlencoded or application/json, in UTF-8");
        }
        if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
            throw ApiProblem.parameter(HttpHeaders.CONTENT_ENCODING, encoding, "identity");
        }
    }

    /** @param bytes the raw body, with one character for each byte */
    private static MultiValueMap<String, String> form(String bytes) {
        MultiValueMap<String, String> values = new LinkedMultiValueMap<>();
        for (String field : bytes.split("&", -1)) {
            if (!field.isEmpty()) {
                int equals = field.indexOf('=');
                String name = decoded(BODY, equals < 0 ? field : field.substring(0, equals));
                values.add(name, equals < 0 ? "" : decoded(name, field.substring(equals + 1)));
            }
        }
        return values;
    }

    private static String decoded(String name, String field) {
        try {
            return text(name, URLDecoder.decode(field, StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException badEscape) {
            throw ApiProblem.parameter(name, excerpt(field), "two hexadecimal digits after each %");
        }
    }

    /** Decodes UTF-8. Rejects invalid bytes, because a replacement character would silently change a resource name. */
    private static String text(String name, String bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException other) {
            throw ApiProblem.parameter(name, excerpt(bytes), "UTF-8 text");
        }
    }

    private static MultiValueMap<String, String> object(String json, ApiRoute route) {
        MultiValueMap<String, String> values = new LinkedMultiValueMap<>();
        String name = BODY;
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                name = parser.currentName();
                readMember(parser, name, route.maxValues(ApiRoute.Location.BODY, name) > 1, values);
                name = BODY;
            }
            if (parser.nextToken() != null) {
                throw ApiProblem.parameter(BODY, excerpt(json), ALLOWED);
            }
            return values;
        } catch (JacksonException noJson) {
            throw ApiProblem.parameter(name, excerpt(json), ALLOWED);
        }
    }

    /** Adds the value of one member, or each item if the member is an array. Ignores a member that is null. */
    private static void readMember(
            JsonParser parser, String name, boolean allowsArray, MultiValueMap<String, String> values) {
        JsonToken value = parser.nextToken();
        if (value == JsonToken.START_ARRAY && allowsArray) {
            value = parser.nextToken();
            while (value.isScalarValue() && value != JsonToken.VALUE_NULL) {
                values.add(name, parser.getString());
                value = parser.nextToken();
            }
            if (value != JsonToken.END_ARRAY) {
                throw ApiProblem.parameter(name, value.asString() + "…", "a list of strings");
            }
        } else if (value.isStructStart()) {
            throw ApiProblem.parameter(name, value.asString() + "…", "a string, a number, true or false");
        } else if (value != JsonToken.VALUE_NULL) {
            values.add(name, parser.getString());
        }
    }

    private static String excerpt(String text) {
        return text.length() > MAX_EXCERPT ? text.substring(0, MAX_EXCERPT) + "…" : text;
    }
}
