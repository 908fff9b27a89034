package io.flomd.cli.terminal;

import org.jspecify.annotations.Nullable;

/** Parses integers in C notation (decimal, octal or hexadecimal), like the original FLoM command. */
public final class CInteger {
    private static final int MAX_DIGITS = 18;

    private CInteger() {}

    /**
     * Returns the number, or null if the text is not one. A number with too many digits is capped far outside the
     * 32-bit range.
     */
    public static @Nullable Long parse(String word) {
        int at = 0;
        while (at < word.length() && isBlank(word.charAt(at))) {
            at++;
        }
        boolean negative = word.startsWith("-", at);
        if (negative || word.startsWith("+", at)) {
            at++;
        }
        int base = 10;
        if (word.startsWith("0x", at) || word.startsWith("0X", at)) {
            base = 16;
            at += 2;
        } else if (word.startsWith("0", at) && word.length() > at + 1) {
            base = 8;
            at++;
        }
        long value = 0;
        int digits = 0;
        for (int i = at; i < word.length(); i++) {
            int digit = Character.digit(word.charAt(i), base);
            if (digit < 0 || word.charAt(i) > 'z') {
                return null;
            }
            if (++digits <= MAX_DIGITS || value < Integer.MAX_VALUE) {
                value = Math.min(value * base + digit, Long.MAX_VALUE / 32);
            }
        }
        if (digits == 0) {
            return null;
        }
        return negative ? -value : value;
    }

    /** Whether C's {@code isspace} accepts the character. */
    private static boolean isBlank(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    /** Returns the number at the start of the text, like C's {@code strtoul}; 0 if there is none. */
    public static long leading(String word) {
        for (int end = word.length(); end > 0; end--) {
            Long value = parse(word.substring(0, end));
            if (value != null) {
                return value;
            }
        }
        return 0;
    }
}
