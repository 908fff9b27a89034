package io.flomd.text;

import java.util.HexFormat;

/**
 * Makes untrusted text safe for logs, tables and terminals: a single line without characters that move the cursor,
 * change the direction of writing or are invisible.
 *
 * <p><b>Internal:</b> public only for other packages of flomd. Applications should not use it.
 */
public final class EscapedText {
    private static final HexFormat HEX = HexFormat.of();

    private EscapedText() {}

    /** Escapes control, format and separator characters, unpaired surrogates and backslashes, as in Java. */
    public static String of(String text) {
        return converted(text, true);
    }

    /**
     * Replaces the characters that {@link #of} would escape with question marks. The result therefore contains nothing
     * that needs escaping.
     */
    public static String plain(String text) {
        return converted(text, false);
    }

    public static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (needsEscape(text.codePointAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static String converted(String text, boolean escapes) {
        if (isPlain(text)) {
            return text;
        }
        StringBuilder out = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            int c = text.codePointAt(i);
            if (needsEscape(c) && escapes) {
                escape(out, c);
            } else {
                out.appendCodePoint(needsEscape(c) ? '?' : c);
            }
        }
        return out.toString();
    }

    private static void escape(StringBuilder out, int c) {
        switch (c) {
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            case '\\' -> out.append("\\\\");
            default -> {
                for (char unit : Character.toChars(c)) {
                    out.append("\\u").append(HEX.toHexDigits(unit));
                }
            }
        }
    }

    /** Whether the code point is a backslash or {@linkplain #isUnprintable unprintable}. */
    public static boolean needsEscape(int c) {
        return c == '\\' || isUnprintable(c);
    }

    /** Whether the code point is a control, format or separator character, or an unpaired surrogate. */
    public static boolean isUnprintable(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> true;
            default -> false;
        };
    }
}
