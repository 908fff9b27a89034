package io.flomd.wire;

import static io.flomd.wire.MalformedMessageException.Reason.NOT_XML;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Validates the bytes of a message: UTF-8 without NUL. */
final class Utf8 {
    private static final long EACH_LOWEST_BIT = 0x0101010101010101L;
    private static final long EACH_HIGHEST_BIT = 0x8080808080808080L;

    private Utf8() {}

    /** @throws MalformedMessageException (NOT_XML) if there is a NUL or a sequence that is not UTF-8 */
    static void requireValid(byte[] bytes, int from, int to) throws MalformedMessageException {
        if (isPlain(bytes, from, to)) {
            return;
        }
        for (int i = from; i < to; i++) {
            if (bytes[i] == 0) {
                throw new MalformedMessageException(NOT_XML, "the message contains a NUL byte");
            }
        }
        try {
            // Use a CharsetDecoder, because it reports malformed input. The String constructor would silently replace
            // it.
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, to - from));
        } catch (CharacterCodingException e) {
            throw new MalformedMessageException(NOT_XML, "the message is not valid UTF-8");
        }
    }

    /** Whether all bytes are ASCII without NUL. Checks eight at a time, because this runs for every message. */
    private static boolean isPlain(byte[] bytes, int from, int to) {
        // A VarHandle would be as fast, but setting it up delays the start of flom.
        ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            long eight = buffer.getLong(i);
            // Test eight bytes at once. A non-ASCII byte has its highest bit set already, and a NUL byte has it set
            // after 1 is subtracted.
            if (((eight | (eight - EACH_LOWEST_BIT)) & EACH_HIGHEST_BIT) != 0) {
                return false;
            }
        }
        for (; i < to; i++) {
            if (bytes[i] <= 0) {
                return false;
            }
        }
        return true;
    }
}
