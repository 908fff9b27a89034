package io.flomd.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.EOFException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a JSON document with Gson, within limits. A caller walks through the outer objects and arrays of a long
 * document with {@link #hasNext}, and reads each small value inside them with one call. Not thread-safe.
 *
 * <p>Every method throws an {@link IOException} if the text is incomplete or not the expected JSON, and a
 * {@link JsonTooLongException} if a value is too long.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class JsonStream {
    static final int MAX_DEPTH = 32;
    /** The maximum number of characters of a value that is read into memory as a whole. */
    static final int MAX_VALUE_LENGTH = 1 << 20;

    /** Gson reveals its position only as a part of its description. */
    private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

    private final ValueLimit text;
    private final JsonReader json;

    @FunctionalInterface
    private interface Step<T> {
        T take() throws IOException;
    }

    public JsonStream(Reader in) {
        text = new ValueLimit(in, MAX_VALUE_LENGTH);
        json = new JsonReader(text);
        json.setStrictness(Strictness.STRICT);
        json.setNestingLimit(MAX_DEPTH);
    }

    /** Reads a text that consists of one object. */
    public static JsonObject parseObject(String text) throws IOException {
        JsonStream stream = new JsonStream(new StringReader(text));
        JsonObject object = stream.readObject();
        // In strict mode, Gson refuses anything but the end of the document here.
        stream.take(stream.json::peek);
        return object;
    }

    public void beginObject() throws IOException {
        take(() -> {
            json.beginObject();
            return this;
        });
    }

    public void beginArray() throws IOException {
        take(() -> {
            json.beginArray();
            return this;
        });
    }

    /**
     * Moves to the next member of the innermost object or array. If there is none, consumes the closing bracket and
     * returns false.
     */
    public boolean hasNext() throws IOException {
        text.beginValue();
        JsonToken next = take(json::peek);
        if (next == JsonToken.END_OBJECT) {
            json.endObject();
        } else if (next == JsonToken.END_ARRAY) {
            json.endArray();
        }
        return next != JsonToken.END_OBJECT && next != JsonToken.END_ARRAY;
    }

    /** Reads the name of an object's member. */
    public String readName() throws IOException {
        return take(json::nextName);
    }

    public JsonObject readObject() throws IOException {
        return new JsonObject(take(() -> readValue().getAsJsonObject()));
    }

    /** Reads a string, or a number as text. The result is empty for any other value. */
    public String readText() throws IOException {
        return JsonObject.text(take(this::readValue));
    }

    /** Reads a number. The result is 0 for any other value. */
    public long readNumber() throws IOException {
        return JsonObject.number(take(this::readValue));
    }

    public void skipValue() throws IOException {
        take(this::readValue);
    }

    private JsonElement readValue() throws IOException {
        try {
            return JsonParser.parseReader(json);
        } catch (JsonParseException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /**
     * Replaces Gson's errors, whose messages address programmers and quote the document unescaped. Gson 2.14 reports a
     * text that ends within a string as malformed, and a value of another type with an IllegalStateException.
     */
    private <T> T take(Step<T> step) throws IOException {
        try {
            return step.take();
        } catch (MalformedJsonException | EOFException | IllegalStateException e) {
            if (text.hasEnded()) {
                throw new IOException("the JSON text is incomplete", e);
            }
            String problem = String.valueOf(e.getMessage()).startsWith("Nesting limit")
                    ? "the JSON text is nested more than " + MAX_DEPTH + " levels deep"
                    : "unexpected or invalid JSON";
            Matcher position = POSITION.matcher(json.toString());
            throw new IOException(problem + (position.find() ? position.group() : ""), e);
        }
    }
}
