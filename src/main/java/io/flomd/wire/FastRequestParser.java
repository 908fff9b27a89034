package io.flomd.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Parses lock requests and releases in the exact form that {@link MessageWriter} and the original programs write, in a
 * fraction of the general parser's time.
 *
 * <p>Other input is left to {@link MarkupParser}. For input that this parser accepts, both return equal messages. Not
 * thread-safe.
 */
final class FastRequestParser {
    private static final byte[] NONE = {};
    /** Numbers with up to this many digits always fit in 32 bits. */
    private static final int MAX_DIGITS = 9;

    private byte[] bytes = NONE;
    private int at;
    private int limit;
    private boolean unexpected;
    /** The machine id of the previous request. It is cached because a client sends the same id with each request. */
    private String peerId = "";
    /** The encoded {@code session} element for {@link #peerId}. */
    private byte[] session = Bytes.ascii("<session peerid=\"\"/>");

    /**
     * Parses the message at the start of the range. Returns null if the message is incomplete or not in the exact form
     * that this parser expects. After a successful call, {@link #end} returns the index after the message.
     */
    @Nullable
    FlomMessage read(byte[] array, int from, int to) {
        bytes = array;
        at = from;
        limit = to;
        unexpected = false;
        FlomMessage message = null;
        if (skip(MessageWriter.LOCK_8)) {
            message = lockRequest();
        } else if (skip(MessageWriter.UNLOCK_8)) {
            message = unlock();
        }
        bytes = NONE;
        return message;
    }

    int end() {
        return at;
    }

    private @Nullable FlomMessage lockRequest() {
        String peer = null;
        if (skip(session)) {
            peer = peerId;
        } else if (skip(MessageWriter.SESSION)) {
            peer = newPeerId();
        }
        require(MessageWriter.RESOURCE);
        int nameFrom = at;
        int nameTo = endOfValue();
        int mode = skip(MessageWriter.MODE) ? number() : 0;
        require(MessageWriter.WAIT);
        boolean mayWait = number() != 0;
        int quantity = skip(MessageWriter.QUANTITY) ? number() : 0;
        require(MessageWriter.CREATE);
        boolean mayCreate = number() != 0;
        require(MessageWriter.LIFESPAN);
        int lifespanMillis = number();
        boolean tokenWanted = skip(MessageWriter.TOKEN) && number() != 0;
        String process = skip(MessageWriter.PROCESS) ? text() : null;
        String task = skip(MessageWriter.TASK) ? text() : null;
        int request = requestNumber();
        int limitMillis = request != 0 && skip(MarkupName.LIMIT.attribute) ? positive() : 0;
        require(MessageWriter.CLOSE);
        require(MessageWriter.END);
        return unexpected
                ? null
                : new FlomMessage.LockRequest(
                        peer,
                        Base64Name.decode(bytes, nameFrom, nameTo),
                        mode,
                        mayWait,
                        quantity,
                        mayCreate,
                        lifespanMillis,
                        tokenWanted,
                        process,
                        null,
                        request == 0
                                ? null
                                : new LeaseRequestAttributes(null, null, request, limitMillis, 0, 0, false, null, null),
                        task,
                        null);
    }

    private @Nullable FlomMessage unlock() {
        require(MessageWriter.RESOURCE);
        int nameFrom = at;
        int nameTo = endOfValue();
        require(MessageWriter.ROLLBACK);
        boolean rollback = number() != 0;
        int request = requestNumber();
        boolean background = skip(MarkupName.BACKGROUND.attribute) && number() != 0;
        require(MessageWriter.BLANK_CLOSE);
        require(MessageWriter.END);
        return unexpected
                ? null
                : new FlomMessage.Unlock(Base64Name.decode(bytes, nameFrom, nameTo), rollback, request, background);
    }

    /** Skips the word if it comes next, and returns whether it did. */
    private boolean skip(byte[] word) {
        int next = at + word.length;
        if (next > limit || !Arrays.equals(bytes, at, next, word, 0, word.length)) {
            return false;
        }
        at = next;
        return true;
    }

    private void require(byte[] word) {
        unexpected |= !skip(word);
    }

    /** Moves to the quote after a value. Entities and control characters are left to the general parser. */
    private int endOfValue() {
        while (at < limit && bytes[at] != '"') {
            byte b = bytes[at++];
            unexpected |= b < ' ' || b == '&' || b == '<';
        }
        return at;
    }

    /** Returns the number of a lease's request, or 0 if the message has none. */
    private int requestNumber() {
        return skip(MarkupName.REQUEST.attribute) ? positive() : 0;
    }

    private int positive() {
        unexpected |= at < limit && bytes[at] == '0';
        return number();
    }

    private int number() {
        int value = 0;
        int first = at;
        while (at < limit && bytes[at] >= '0' && bytes[at] <= '9' && at - first < MAX_DIGITS) {
            value = value * 10 + bytes[at++] - '0';
        }
        // Check only that there was at least one digit. If there are too many digits, the caller notices, because it
        // expects the closing quote next.
        unexpected |= at == first;
        return value;
    }

    private String text() {
        int from = at;
        return new String(bytes, from, endOfValue() - from, StandardCharsets.ISO_8859_1);
    }

    private String newPeerId() {
        int from = at;
        String id = text();
        require(MessageWriter.CLOSE);
        if (!unexpected) {
            peerId = id;
            session = Arrays.copyOfRange(bytes, from - MessageWriter.SESSION.length, at);
        }
        return peerId;
    }
}
