package io.flomd.wire;

import static io.flomd.wire.MalformedMessageException.Reason.NOT_XML;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Replaces XML entities: the five named ones, and numbered characters. */
final class Entities {
    private Entities() {}

    /**
     * Replaces entities, and turns tabs and line ends into blanks, as XML demands for attribute values.
     *
     * @throws MalformedMessageException (NOT_XML) if an {@code &} does not begin a valid entity
     */
    static byte[] replaceIn(byte[] bytes, int from, int to) throws MalformedMessageException {
        // The result cannot be longer than the input, because no entity is shorter than its UTF-8 encoding.
        byte[] text = new byte[to - from];
        int length = 0;
        int i = from;
        while (i < to) {
            byte b = bytes[i++];
            if (b == '&') {
                int semicolon = semicolon(bytes, i, to);
                length = append(text, length, character(bytes, i, semicolon));
                i = semicolon + 1;
            } else if (b != '\r' || i == to || bytes[i] != '\n') {
                // A carriage return before a line feed is dropped, because the two are one line end.
                text[length++] = Bytes.isSpace(b) ? (byte) ' ' : b;
            }
        }
        return length == text.length ? text : Arrays.copyOf(text, length);
    }

    private static int semicolon(byte[] bytes, int from, int to) throws MalformedMessageException {
        for (int i = from; i < to; i++) {
            if (bytes[i] == ';') {
                return i;
            }
        }
        throw unknown(bytes, from, to);
    }

    private static int append(byte[] text, int length, int character) {
        if (character < 0x80) {
            text[length] = (byte) character;
            return length + 1;
        }
        byte[] encoded = Character.toString(character).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(encoded, 0, text, length, encoded.length);
        return length + encoded.length;
    }

    private static int character(byte[] bytes, int from, int to) throws MalformedMessageException {
        String name = new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
        int character = switch (name) {
            case "amp" -> '&';
            case "lt" -> '<';
            case "gt" -> '>';
            case "quot" -> '"';
            case "apos" -> '\'';
            default -> name.startsWith("#x") ? numbered(name, 2, 16) : numbered(name, 1, 10);
        };
        boolean isCharacter = character > 0
                && character <= Character.MAX_CODE_POINT
                && !(character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE)
                && character != 0xfffe
                && character != 0xffff;
        if (!isCharacter) {
            throw unknown(bytes, from, to);
        }
        return character;
    }

    /**
     * Returns the code point of a numeric character reference such as {@code #65}. If the name is not such a reference,
     * returns 0, which is not a valid XML character.
     */
    private static int numbered(String name, int digits, int radix) {
        try {
            // Reject a plus sign explicitly, because Integer.parseInt would accept it.
            boolean isNumber = name.startsWith("#") && name.indexOf('+') < 0;
            return isNumber ? Integer.parseInt(name.substring(digits), radix) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static MalformedMessageException unknown(byte[] bytes, int from, int to) {
        return new MalformedMessageException(
                NOT_XML,
                "unknown entity after &: " + Bytes.quote(bytes, from, to) + "; expected amp, lt, gt, quot, apos or #n");
    }
}
