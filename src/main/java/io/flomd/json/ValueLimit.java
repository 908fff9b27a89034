package io.flomd.json;

import java.io.IOException;
import java.io.Reader;

/**
 * Limits the length of each value of a document, for which Gson has no setting. What Gson has read ahead when a value
 * begins, at most 1,024 characters, does not count.
 */
final class ValueLimit extends Reader {
    private final Reader in;
    private final int max;
    private int left;
    private boolean hasEnded;

    ValueLimit(Reader in, int max) {
        this.in = in;
        this.max = max;
        this.left = max;
    }

    void beginValue() {
        left = max;
    }

    /** Whether a read has reached the end of the document. */
    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        int count = in.read(buffer, offset, Math.min(length, Math.max(left, 1)));
        if (count > left) {
            throw new JsonTooLongException(max);
        }
        hasEnded = count < 0;
        left -= Math.max(count, 0);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
