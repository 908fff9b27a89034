package io.flomd.wire;

import static io.flomd.wire.MalformedMessageException.Reason.BAD_NUMBER;
import static io.flomd.wire.MalformedMessageException.Reason.UNEXPECTED_CONTENT;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a request that asks for several locks or refers to locks that are already held. The receiver must
 * check the values. Such a message has {@code ++} before the name, so that a server that does not know these attributes
 * refuses it.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 *
 * @param parts all locks, including the one that the message names
 * @param beside fencing tokens of locks of the request's own task, which do not block it
 * @param downgrades whether the request only weakens the modes of locks that the connection holds
 */
public record CompoundAttributes(List<Part> parts, List<Long> beside, boolean downgrades) {
    private static final int FIELDS = 7;

    /**
     * One lock. See {@link FlomMessage.LockRequest} for the components that are not described here.
     *
     * @param element element of a set that the part needs; null for any
     * @param under the parent lock, as a fencing token or a lease secret, or null. A leading {@code ?} makes the parent
     *     optional
     */
    public record Part(
            String name,
            int mode,
            int quantity,
            boolean mayCreate,
            int lifespanMillis,
            @Nullable String element,
            @Nullable String under) {}

    /** Returns the value of the attribute {@code parts}. */
    String partsText() {
        StringJoiner text = new StringJoiner(" ");
        for (Part part : parts) {
            text.add(String.join(
                    ",",
                    Base64Name.encode(part.name),
                    Integer.toString(part.mode),
                    Integer.toString(part.quantity),
                    part.mayCreate ? "1" : "0",
                    Integer.toString(part.lifespanMillis),
                    encodeText(part.element),
                    part.under == null ? "" : part.under));
        }
        return text.toString();
    }

    /** Returns the value of the attribute {@code beside}; null if there is none. */
    @Nullable
    String besideText() {
        StringJoiner text = new StringJoiner(" ");
        for (long token : beside) {
            text.add(Long.toString(token));
        }
        return beside.isEmpty() ? null : text.toString();
    }

    static CompoundAttributes parse(String parts, @Nullable String beside, boolean downgrades)
            throws MalformedMessageException {
        List<Part> parsed = new ArrayList<>();
        for (String part : parts.split(" ", -1)) {
            String[] fields = fields(part, FIELDS);
            parsed.add(new Part(
                    Base64Name.decode(fields[0]),
                    int32(fields[1]),
                    int32(fields[2]),
                    int32(fields[3]) != 0,
                    int32(fields[4]),
                    decodeText(fields[5]),
                    fields[6].isEmpty() ? null : fields[6]));
        }
        List<Long> tokens = new ArrayList<>();
        for (String token : beside == null ? new String[0] : beside.split(" ", -1)) {
            tokens.add(int64(token));
        }
        return new CompoundAttributes(parsed, tokens, downgrades);
    }

    static String[] fields(String item, int count) throws MalformedMessageException {
        String[] fields = item.split(",", -1);
        if (fields.length != count) {
            throw new MalformedMessageException(
                    UNEXPECTED_CONTENT, "a lock in a list has " + fields.length + " fields instead of " + count);
        }
        return fields;
    }

    static String encodeText(@Nullable String text) {
        return text == null ? "" : Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static @Nullable String decodeText(String field) {
        byte[] bytes = Base64Name.decode(field).getBytes(StandardCharsets.ISO_8859_1);
        return bytes.length == 0 ? null : new String(bytes, StandardCharsets.UTF_8);
    }

    private static int int32(String field) throws MalformedMessageException {
        long value = int64(field);
        if (value != (int) value) {
            throw new MalformedMessageException(BAD_NUMBER, value + " in a list does not fit in 32 bits");
        }
        return (int) value;
    }

    static long int64(String field) throws MalformedMessageException {
        try {
            return Long.parseLong(field);
        } catch (NumberFormatException e) {
            byte[] bytes = field.getBytes(StandardCharsets.UTF_8);
            throw new MalformedMessageException(
                    BAD_NUMBER, Bytes.quote(bytes, 0, bytes.length) + " in a list is not a number");
        }
    }
}
