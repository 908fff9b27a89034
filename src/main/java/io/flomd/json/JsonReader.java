package io.flomd.json;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON (RFC 8259) from a stream. A caller walks through the outer objects and arrays of a long document with
 * {@link #hasNext}, and reads each small value inside them with one call. Not thread-safe.
 *
 * <p>Every method throws an {@link IOException} if the text is not JSON, ends early, or exceeds a limit.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class JsonReader {
    static final int MAX_DEPTH = 32;
    /** The maximum number of characters of a value that is read into memory as a whole. */
    static final int MAX_VALUE_LENGTH = 1 << 20;

    private static final int END = -1;
    private static final int UNREAD = -2;
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    private final Reader in;
    /** The closing bracket of each open object or array, the innermost one last. */
    private final StringBuilder open = new StringBuilder();

    private boolean isAtFirstMember;
    private int lookahead = UNREAD;
    private long position;
    private long limit = MAX_VALUE_LENGTH;

    public JsonReader(Reader in) {
        this.in = in;
    }

    /** Reads a text that consists of one object. */
    public static JsonObject parseObject(String text) throws IOException {
        JsonReader reader = new JsonReader(new StringReader(text));
        JsonObject object = reader.readObject();
        if (reader.peekToken() != END) {
            throw reader.unexpected();
        }
        return object;
    }

    public void beginObject() throws IOException {
        begin('{', '}');
    }

    public void beginArray() throws IOException {
        begin('[', ']');
    }

    private void begin(char opening, char closing) throws IOException {
        expect(opening);
        if (open.length() == MAX_DEPTH) {
            throw new IOException("JSON is nested more than " + MAX_DEPTH + " levels deep");
        }
        open.append(closing);
        isAtFirstMember = true;
    }

    /**
     * Moves to the next member of the innermost object or array. If there is none, consumes the closing bracket and
     * returns false.
     */
    public boolean hasNext() throws IOException {
        limit = position + MAX_VALUE_LENGTH;
        return advance();
    }

    private boolean advance() throws IOException {
        boolean isFirst = isAtFirstMember;
        isAtFirstMember = false;
        if (peekToken() == open.charAt(open.length() - 1)) {
            read();
            open.setLength(open.length() - 1);
            return false;
        }
        if (!isFirst) {
            expect(',');
        }
        return true;
    }

    /** Reads the name of an object's member. */
    public String readName() throws IOException {
        String name = readString();
        expect(':');
        return name;
    }

    public JsonObject readObject() throws IOException {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        beginObject();
        while (advance()) {
            members.put(readName(), readValue());
        }
        return new JsonObject(members);
    }

    /** Returns a {@link JsonObject}, {@link List}, {@link String}, {@link BigDecimal}, {@link Boolean} or null. */
    public @Nullable Object readValue() throws IOException {
        return switch (peekToken()) {
            case '{' -> readObject();
            case '[' -> readArray();
            case '"' -> readString();
            default -> readLiteral();
        };
    }

    private List<@Nullable Object> readArray() throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        beginArray();
        while (advance()) {
            elements.add(readValue());
        }
        return elements;
    }

    public String readString() throws IOException {
        expect('"');
        StringBuilder text = new StringBuilder();
        while (peek() != '"') {
            if (peek() < ' ') {
                throw unexpected();
            }
            char next = read();
            text.append(next == '\\' ? readEscape() : next);
        }
        read();
        return text.toString();
    }

    private char readEscape() throws IOException {
        int index = ESCAPES.indexOf(peek());
        if (index < 0 && peek() != 'u') {
            throw unexpected();
        }
        read();
        if (index >= 0) {
            return ESCAPED.charAt(index);
        }
        int code = 0;
        for (int digit = 0; digit < 4; digit++) {
            if (!HexFormat.isHexDigit(peek() == END ? 0 : peek())) {
                throw unexpected();
            }
            code = 16 * code + HexFormat.fromHexDigit(read());
        }
        return (char) code;
    }

    private @Nullable Object readLiteral() throws IOException {
        StringBuilder word = new StringBuilder();
        while (word.length() < Long.SIZE && peek() > ' ' && ",]}".indexOf(peek()) < 0) {
            word.append(read());
        }
        String literal = word.toString();
        if (literal.matches("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]{1,3})?")) {
            return new BigDecimal(literal);
        }
        return switch (literal) {
            case "true" -> true;
            case "false" -> false;
            case "null" -> null;
            default -> throw unexpected();
        };
    }

    private void expect(char token) throws IOException {
        if (peekToken() != token) {
            throw unexpected();
        }
        read();
    }

    /** Skips white space and returns the next character without consuming it. */
    private int peekToken() throws IOException {
        while (" \t\r\n".indexOf(peek()) >= 0) {
            read();
        }
        return peek();
    }

    private int peek() throws IOException {
        if (lookahead == UNREAD) {
            lookahead = in.read();
        }
        return lookahead;
    }

    /** Consumes the character that {@link #peek} has returned. */
    private char read() throws IOException {
        if (++position > limit) {
            throw new IOException("a JSON value is longer than " + MAX_VALUE_LENGTH + " characters");
        }
        char next = (char) lookahead;
        lookahead = UNREAD;
        return next;
    }

    private IOException unexpected() throws IOException {
        return new IOException(
                peek() == END ? "the JSON text is incomplete" : "invalid JSON at character " + (position + 1));
    }
}
