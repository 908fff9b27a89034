package io.flomd.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Decodes text files as editors save them: UTF-8, with or without a byte order mark, or UTF-16 with one.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class TextFileDecoder {
    /** Replacement for bytes that cannot be decoded. */
    public static final char DAMAGED = '\uFFFD';

    /** Typographic quotation marks, whose opening and closing characters differ. */
    private static final String PRINTED_QUOTES = "\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb";

    private TextFileDecoder() {}

    /** Returns the text without its byte order mark. */
    public static String of(byte[] bytes) {
        if (startsWith(bytes, 0xEF, 0xBB, 0xBF)) {
            return text(bytes, 3, StandardCharsets.UTF_8);
        } else if (startsWith(bytes, 0xFF, 0xFE)) {
            return text(bytes, 2, StandardCharsets.UTF_16LE);
        } else if (startsWith(bytes, 0xFE, 0xFF)) {
            return text(bytes, 2, StandardCharsets.UTF_16BE);
        }
        return text(bytes, 0, StandardCharsets.UTF_8);
    }

    /**
     * Whether the text has quotation marks at both ends. In a file format that has no quoting, the quotation marks
     * would become part of the value, which the user rarely intends.
     */
    public static boolean isQuoted(String text) {
        int last = text.length() - 1;
        if (last < 1) {
            return false;
        }
        char first = text.charAt(0);
        if (first == '"' || first == '\'') {
            return text.charAt(last) == first;
        }
        return PRINTED_QUOTES.indexOf(first) >= 0 && PRINTED_QUOTES.indexOf(text.charAt(last)) >= 0;
    }

    private static String text(byte[] bytes, int from, Charset charset) {
        return new String(bytes, from, bytes.length - from, charset);
    }

    private static boolean startsWith(byte[] bytes, int... mark) {
        if (bytes.length < mark.length) {
            return false;
        }
        for (int i = 0; i < mark.length; i++) {
            if ((bytes[i] & 0xFF) != mark[i]) {
                return false;
            }
        }
        return true;
    }
}
