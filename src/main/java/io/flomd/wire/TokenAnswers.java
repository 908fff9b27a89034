package io.flomd.wire;

import java.util.Arrays;

/**
 * Encodes answers that differ only in their fencing token. The other bytes are encoded once and reused. Thread-safe.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TokenAnswers {
    private static final int TAIL = MessageWriter.CLOSE.length + MessageWriter.END.length;

    /** The encoded answer with a one-digit token, which is its last attribute. */
    private final byte[] ofOneDigit;

    public TokenAnswers(FlomMessage.LockAnswer answer) {
        ofOneDigit = MessageWriter.encode(
                new FlomMessage.LockAnswer(answer.step(), answer.peerId(), answer.rc(), answer.element(), 0L));
    }

    /** Returns the answer with this token, which must not be negative. */
    public byte[] with(long token) {
        int digits = 1;
        for (long remaining = token / 10; remaining > 0; remaining /= 10) {
            digits++;
        }
        int length = ofOneDigit.length + digits - 1;
        byte[] bytes = Arrays.copyOf(ofOneDigit, length);
        int at = length - TAIL;
        System.arraycopy(ofOneDigit, ofOneDigit.length - TAIL, bytes, at, TAIL);
        for (long remaining = token; digits > 0; digits--) {
            bytes[--at] = (byte) ('0' + remaining % 10);
            remaining /= 10;
        }
        return bytes;
    }
}
