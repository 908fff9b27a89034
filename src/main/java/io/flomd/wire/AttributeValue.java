package io.flomd.wire;

import static io.flomd.wire.MalformedMessageException.Reason.BAD_NUMBER;

import java.nio.charset.StandardCharsets;

/**
 * Value of an attribute: a range of bytes. FLoM's numbers are read as by C's strtol: leading blanks, a sign and
 * trailing text are accepted, and a missing number is 0.
 */
@SuppressWarnings("ArrayRecordComponent") // values are not compared
record AttributeValue(byte[] bytes, int from, int to) {
    /** @throws MalformedMessageException (BAD_NUMBER) if the number does not fit in 32 bits */
    int int32() throws MalformedMessageException {
        if (to - from == 1) {
            int digit = bytes[from] - '0';
            return digit >= 0 && digit <= 9 ? digit : 0;
        }
        long value = int64();
        if (value != (int) value) {
            throw bad("32");
        }
        return (int) value;
    }

    /** @throws MalformedMessageException (BAD_NUMBER) if the number does not fit in 64 bits */
    long int64() throws MalformedMessageException {
        int i = from;
        while (i < to && isBlank(bytes[i])) {
            i++;
        }
        boolean negative = i < to && bytes[i] == '-';
        if (negative || (i < to && bytes[i] == '+')) {
            i++;
        }
        // Accumulate a negative value, because Long.MIN_VALUE has no positive counterpart.
        long value = 0;
        for (; i < to && bytes[i] >= '0' && bytes[i] <= '9'; i++) {
            int digit = bytes[i] - '0';
            if (value < (Long.MIN_VALUE + digit) / 10) {
                throw bad("64");
            }
            value = value * 10 - digit;
        }
        if (!negative && value == Long.MIN_VALUE) {
            throw bad("64");
        }
        return negative ? value : -value;
    }

    /**
     * Returns the value as a number. If the whole value is not a valid 64-bit number, returns
     * {@link LeaseRequestAttributes#NO_NUMBER}.
     */
    long exact() {
        try {
            return Long.parseLong(new String(bytes, from, to - from, StandardCharsets.ISO_8859_1));
        } catch (NumberFormatException e) {
            return LeaseRequestAttributes.NO_NUMBER;
        }
    }

    String text() {
        return new String(bytes, from, to - from, StandardCharsets.UTF_8);
    }

    /** Implements C's isspace. */
    private static boolean isBlank(byte b) {
        return b == ' ' || (b >= '\t' && b <= '\r');
    }

    private MalformedMessageException bad(String bits) {
        return new MalformedMessageException(
                BAD_NUMBER, "the number " + Bytes.quote(bytes, from, to) + " does not fit in " + bits + " bits");
    }
}
