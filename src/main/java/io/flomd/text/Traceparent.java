package io.flomd.text;

import org.jspecify.annotations.Nullable;

/**
 * The header {@code traceparent} of W3C Trace Context, version 00, for example
 * {@code 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01}.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class Traceparent {
    /**
     * Template of the header, with a zero for each hexadecimal digit. A trace id or parent id that is all zeros is
     * invalid.
     */
    private static final String FORM = "00-00000000000000000000000000000000-0000000000000000-00";

    private static final int TRACE = 3;
    private static final int STEP = 36;

    private Traceparent() {}

    /** Returns null if the text is not a valid header. */
    public static @Nullable String orNull(@Nullable String text) {
        return text != null && isWellFormed(text) ? text : null;
    }

    private static boolean isWellFormed(String text) {
        boolean isValid = text.length() == FORM.length()
                && text.startsWith("00-")
                && !text.regionMatches(TRACE, FORM, TRACE, 32)
                && !text.regionMatches(STEP, FORM, STEP, 16);
        for (int i = TRACE; isValid && i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isDigit = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
            isValid = FORM.charAt(i) == '0' ? isDigit : c == '-';
        }
        return isValid;
    }
}
